<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- No parent: who imports this must get our artifacts' versions and nothing else. -->
  <groupId>dev.keelson</groupId>
  <artifactId>keelson-bom</artifactId>
  <version>${revision}</version>
  <packaging>pom</packaging>
  <name>Keelson BOM</name>
  <description>The versions of the Keelson libraries, and the Netty, gRPC and protobuf versions that they are tested with</description>

  <!-- Those of the root pom.xml, which cannot hand them down: BomTest compares them. -->
  <properties>
    <grpc.version>1.85.1</grpc.version>
    <netty.version>4.2.22.Final</netty.version>
    <protobuf.version>4.37.1</protobuf.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.keelson</groupId>
        <artifactId>keelson-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.keelson</groupId>
        <artifactId>keelson-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.keelson</groupId>
        <artifactId>keelson-client-shaded</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.keelson</groupId>
        <artifactId>keelson-embedded</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.keelson</groupId>
        <artifactId>keelson-faults</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.keelson</groupId>
        <artifactId>keelson-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.keelson</groupId>
        <artifactId>keelson-testcontainers</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.keelson</groupId>
        <artifactId>keelson-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.keelson</groupId>
        <artifactId>keelson-tls</artifactId>
        <version>${project.version}</version>
      </dependency>

      <!-- Each asks for versions of the others that are not quite ours. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${protobuf.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <!-- Resolves the version in the POMs that are installed. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <version>1.10.2</version>
        <configuration>
          <flattenMode>resolveCiFriendliesOnly</flattenMode>
          <outputDirectory>${project.build.directory}</outputDirectory>
          <updatePomFile>true</updatePomFile>
        </configuration>
        <executions>
          <execution>
            <phase>verify</phase>
            <goals>
              <goal>flatten</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
