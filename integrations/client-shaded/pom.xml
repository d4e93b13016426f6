<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.keelson</groupId>
    <artifactId>keelson-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>keelson-client-shaded</artifactId>
  <name>Keelson client, shaded</name>
  <description>The Java client with private copies of gRPC, Netty, protobuf, Guava and Gson</description>

  <properties>
    <java.module.name>dev.keelson.client</java.module.name>
    <shaded>dev.keelson.shaded</shaded>
  </properties>

  <dependencies>
    <dependency>
      <!-- Optional, so that users get neither it nor its dependencies. -->
      <groupId>dev.keelson</groupId>
      <artifactId>keelson-client</artifactId>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Otherwise a second build would shade the result of the first. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.1</version>
        <executions>
          <execution>
            <goals>
              <goal>shade</goal>
            </goals>
          </execution>
        </executions>
        <configuration>
          <createDependencyReducedPom>false</createDependencyReducedPom>
          <artifactSet>
            <includes>
              <include>dev.keelson:*</include>
              <include>io.grpc:*</include>
              <include>io.netty:*</include>
              <include>io.perfmark:*</include>
              <include>com.google.code.gson:*</include>
              <include>com.google.guava:*</include>
              <include>com.google.protobuf:*</include>
            </includes>
          </artifactSet>
          <filters>
            <filter>
              <artifact>*:*</artifact>
              <excludes>
                <!-- This adapter must use the application's gRPC. -->
                <exclude>dev/keelson/client/grpc/**</exclude>
                <!-- These name the original classes, or would collide with the application's files. -->
                <exclude>**/module-info.class</exclude>
                <exclude>**/*.proto</exclude>
                <exclude>META-INF/io.netty.versions.properties</exclude>
                <exclude>META-INF/INDEX.LIST</exclude>
                <exclude>META-INF/native-image/**</exclude>
                <exclude>META-INF/proguard/**</exclude>
                <exclude>META-INF/services/reactor.*</exclude>
                <exclude>META-INF/versions/**</exclude>
              </excludes>
            </filter>
          </filters>
          <relocations>
            <relocation>
              <pattern>io.grpc</pattern>
              <shadedPattern>${shaded}.io.grpc</shadedPattern>
            </relocation>
            <relocation>
              <pattern>io.netty</pattern>
              <shadedPattern>${shaded}.io.netty</shadedPattern>
            </relocation>
            <relocation>
              <pattern>io.perfmark</pattern>
              <shadedPattern>${shaded}.io.perfmark</shadedPattern>
            </relocation>
            <relocation>
              <pattern>com.google</pattern>
              <shadedPattern>${shaded}.com.google</shadedPattern>
            </relocation>
            <!-- The embedded server of a test needs the originals of these two. -->
            <relocation>
              <pattern>dev.keelson.tls</pattern>
              <shadedPattern>${shaded}.tls</shadedPattern>
            </relocation>
            <relocation>
              <pattern>dev.keelson.api</pattern>
              <shadedPattern>${shaded}.api</shadedPattern>
              <!-- The client's API and the Spring starter use these, and they need only the JDK. -->
              <excludes>
                <exclude>dev.keelson.api.keys.*</exclude>
                <exclude>dev.keelson.api.status.*</exclude>
              </excludes>
            </relocation>
          </relocations>
          <transformers>
            <!-- Relocated service files have unique names, so a fat jar need not merge them. -->
            <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
          </transformers>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
