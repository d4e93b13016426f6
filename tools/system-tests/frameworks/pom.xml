<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>frameworks</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <!-- Each module resolves the client's class path under one framework's BOM, without keelson-bom.
       When you change a version, update docs/start/java-client.md. -->
  <modules>
    <module>spring-boot-3</module>
    <module>spring-boot-4</module>
    <module>quarkus</module>
    <module>oldest-grpc</module>
  </modules>

  <dependencies>
    <dependency>
      <groupId>dev.keelson</groupId>
      <artifactId>keelson-client</artifactId>
      <version>0.4.0</version>
    </dependency>
  </dependencies>
</project>
