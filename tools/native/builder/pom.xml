<?xml version="1.0" encoding="UTF-8"?>
<!-- Lists the jars of the assembled builder. Not a module of the build. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.keelson</groupId>
  <artifactId>keelson-native-builder</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <properties>
    <!-- The JDK that runs the builder must be at least this version. -->
    <graalvm.version>25.0.2</graalvm.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.graalvm.nativeimage</groupId>
      <artifactId>svm</artifactId>
      <version>${graalvm.version}</version>
    </dependency>
  </dependencies>
</project>
