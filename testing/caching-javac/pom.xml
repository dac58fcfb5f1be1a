<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.huck</groupId>
    <artifactId>huck-parent</artifactId>
    <version>2.0.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>caching-javac</artifactId>

  <name>Huck's caching javac</name>
  <description>The compiler of this build, which loads Error Prone once for all modules. Not published.</description>

  <properties>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <huck.javadoc.internal>true</huck.javadoc.internal>
    <maven.source.skip>true</maven.source.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.codehaus.plexus</groupId>
      <artifactId>plexus-compiler-javac</artifactId>
      <version>${plexus-compiler.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>
</project>
