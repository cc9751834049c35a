<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.gq</groupId>
    <artifactId>gq-parent</artifactId>
    <version>${revision}${changelist}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>gq-spring-boot-starter</artifactId>
  <name>gq-spring-boot-starter</name>
  <description>Background jobs for Spring Boot applications</description>
  <properties>
    <gq.internal>false</gq.internal>
    <flatten.mode>oss</flatten.mode>
    <flatten.phase>package</flatten.phase>
    <!-- Spring's BOM is not imported, because it would also manage JUnit. The starter is built and tested with Spring Boot 3.5. -->
    <spring-boot.version>3.5.16</spring-boot.version>
    <!-- For the classes that only Spring Boot 4 loads. docs/tutorials/jobs-spring.md names this version too, and check.sh runs it with both. -->
    <spring-boot4.version>4.2.1</spring-boot4.version>
    <jackson3.version>3.1.9</jackson3.version>
    <!-- The versions of that Spring Boot, so that the tests run with the libraries that applications get. -->
    <jackson.version>2.21.4</jackson.version>
    <logback.version>1.5.34</logback.version>
    <micrometer-tracing.version>1.5.12</micrometer-tracing.version>
    <spring.version>6.2.19</spring.version>
  </properties>
  <dependencies>
    <!-- The shaded artifact, so that the tests run against the jar that applications use. -->
    <dependency><groupId>io.gq</groupId><artifactId>gq-client</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-json</artifactId><version>${spring-boot.version}</version></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-actuator</artifactId><version>${spring-boot.version}</version><optional>true</optional></dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId><artifactId>spring-boot-health</artifactId><version>${spring-boot4.version}</version><optional>true</optional>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>${jackson3.version}</version><optional>true</optional></dependency>
    <dependency><groupId>org.springframework</groupId><artifactId>spring-tx</artifactId><version>${spring.version}</version><optional>true</optional></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-jdbc</artifactId><version>${spring-boot.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-test</artifactId><version>${spring-boot.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-tracing-bridge-brave</artifactId><version>${micrometer-tracing.version}</version><scope>test</scope></dependency>
    <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-junit</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency>
      <groupId>io.gq</groupId><artifactId>gq-testing</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>io.gq</groupId><artifactId>gq-core</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- Writes the properties' metadata for IDEs. Appended, so that -Pchecks keeps Error Prone. -->
          <annotationProcessorPaths combine.children="append">
            <path><groupId>org.springframework.boot</groupId><artifactId>spring-boot-configuration-processor</artifactId><version>${spring-boot.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Spring Boot 3.5 would load this module's auto-configurations. -->
          <classpathDependencyExcludes><exclude>org.springframework.boot:spring-boot-health</exclude></classpathDependencyExcludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
