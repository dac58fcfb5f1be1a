<?xml version="1.0" encoding="UTF-8"?>
<!-- The source archive: the files of the repository, from which users run "mvn install". -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>src</id>
  <formats>
    <format>tar.gz</format>
  </formats>
  <baseDirectory>huck-${project.version}-src</baseDirectory>
  <fileSets>
    <fileSet>
      <directory>${project.basedir}</directory>
      <outputDirectory>.</outputDirectory>
      <useDefaultExcludes>true</useDefaultExcludes>
      <excludes>
        <exclude>**/target/**</exclude>
        <exclude>**/node_modules/**</exclude>
        <exclude>data*/**</exclude>
      </excludes>
    </fileSet>
  </fileSets>
</assembly>
