<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.keelson</groupId>
    <artifactId>keelson-parent</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>keelson-client</artifactId>
  <name>Keelson client</name>
  <description>A Java client for Keelson and other servers that implement the etcd v3 API</description>

  <properties>
    <java.module.name>dev.keelson.client</java.module.name>
    <test.forks>4</test.forks>
    <!-- Services that embed the client may be older than the servers; its tests run there too. -->
    <maven.compiler.release>17</maven.compiler.release>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.keelson</groupId>
      <artifactId>keelson-api</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.keelson</groupId>
      <artifactId>keelson-tls</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty</artifactId>
    </dependency>
    <!-- gRPC needs it too. -->
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
    <!-- Only programs that use shedlock/ bring this. -->
    <dependency>
      <groupId>net.javacrumbs.shedlock</groupId>
      <artifactId>shedlock-core</artifactId>
      <version>7.12.0</version>
      <optional>true</optional>
    </dependency>
    <!-- Only programs that use the observers of observe/ bring these. -->
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-api</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>dev.keelson</groupId>
      <artifactId>keelson-embedded</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.keelson</groupId>
      <artifactId>keelson-member-testing</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.keelson</groupId>
      <artifactId>keelson-server</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-sdk-testing</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- What users read must be right: Javadoc is checked as it is compiled. -->
          <compilerArgs combine.children="append">
            <arg>-Xdoclint:all,-missing</arg>
          </compilerArgs>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The contract tests of other projects, which a build of the product does not download. -->
      <id>contracts</id>
      <activation>
        <property>
          <name>!product</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>net.javacrumbs.shedlock</groupId>
          <artifactId>shedlock-test-support</artifactId>
          <version>6.6.1</version>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>org.reactivestreams</groupId>
          <artifactId>reactive-streams-tck-flow</artifactId>
          <version>1.0.4</version>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>org.testng</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <!-- Only for its assertions: WatchPublisherTckTest runs the rules under JUnit. -->
        <dependency>
          <groupId>org.testng</groupId>
          <artifactId>testng</artifactId>
          <version>7.13.0</version>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <!-- Surefire adds this engine when it sees TestNG. -->
                <excludeJUnit5Engines>testng</excludeJUnit5Engines>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- With -Dolder.java=PATH, the quick tests of the client also run on that older JVM. -->
      <id>older-jvm</id>
      <activation>
        <property>
          <name>older.java</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>older-jvm</id>
                <phase>test</phase>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <jvm>${older.java}</jvm>
                  <groups>!(full | extended)</groups>
                  <argLine>-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1</argLine>
                  <reportNameSuffix>older-jvm</reportNameSuffix>
                  <properties>
                    <!-- Those that lie about in jars of the servers' tests are too new. -->
                    <configurationParameters>junit.jupiter.extensions.autodetection.enabled = false</configurationParameters>
                  </properties>
                  <includes>
                    <include>**/Keelson*Test.java</include>
                    <include>**/ClientGuideTest.java</include>
                    <include>**/ValuesTest.java</include>
                  </includes>
                  <excludes>
                    <!-- They take the longest, and pass there as well: -Dtest='Keelson*Test' -->
                    <exclude>**/KeelsonFaultTest.java</exclude>
                    <exclude>**/KeelsonTlsTest.java</exclude>
                  </excludes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
