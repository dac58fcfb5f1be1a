<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- No parent, and no version but ours: whoever imports this gets Huck's modules and nothing else.
       huck-parent is its child, so that they are listed once. -->
  <groupId>dev.huck</groupId>
  <artifactId>huck-bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Huck BOM</name>
  <description>The versions of Huck's modules, for import.</description>
  <inceptionYear>2026</inceptionYear>
  <licenses>
    <license>
      <name>MIT</name>
      <url>https://opensource.org/license/mit</url>
      <distribution>repo</distribution>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The Huck authors</name>
    </developer>
  </developers>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.huck</groupId>
        <artifactId>raft-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.huck</groupId>
        <artifactId>raft-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.huck</groupId>
        <artifactId>log-segment</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.huck</groupId>
        <artifactId>log-lmdb</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.huck</groupId>
        <artifactId>log-chronicle</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.huck</groupId>
        <artifactId>transport-redcon</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.huck</groupId>
        <artifactId>script-lua</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.huck</groupId>
        <artifactId>service-http</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.huck</groupId>
        <artifactId>discovery-mdns</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.huck</groupId>
        <artifactId>huck-metrics</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.huck</groupId>
        <artifactId>engine-ratis</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.huck</groupId>
        <artifactId>raft-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.huck</groupId>
        <artifactId>huck-log</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.huck</groupId>
        <artifactId>huck-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.huck</groupId>
        <artifactId>raft-json</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.huck</groupId>
        <artifactId>huck-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.huck</groupId>
        <artifactId>example-clone</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <!-- Plugins that run on this page too; all others are in huck-parent. -->
  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.0.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <!-- See RELEASING.md. -->
    <profile>
      <id>release</id>
      <properties>
        <altDeploymentRepository>release::file:${maven.multiModuleProjectDirectory}/target/release</altDeploymentRepository>
        <maven.install.skip>true</maven.install.skip>
      </properties>
    </profile>
  </profiles>
</project>
