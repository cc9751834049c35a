<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.gq</groupId>
    <artifactId>gq-parent</artifactId>
    <version>${revision}${changelist}</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>gq-bom</artifactId>
  <packaging>pom</packaging>
  <name>gq-bom</name>
  <description>Versions of what other projects use of gq, for their dependencyManagement</description>
  <properties>
    <flatten.mode>oss</flatten.mode>
    <flatten.phase>package</flatten.phase>
  </properties>
  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <!-- Only the versions below: an application must not get those of the libraries that gq is built with. -->
          <pomElements>
            <dependencyManagement>interpolate</dependencyManagement>
            <dependencies>remove</dependencies>
          </pomElements>
        </configuration>
      </plugin>
    </plugins>
  </build>
  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.gq</groupId><artifactId>gq-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.gq</groupId><artifactId>gq-junit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.gq</groupId><artifactId>gq-opentelemetry</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.gq</groupId><artifactId>gq-spring-boot-starter</artifactId><version>${project.version}</version></dependency>
    </dependencies>
  </dependencyManagement>
</project>
