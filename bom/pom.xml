<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- Without the parent: whoever imports this would get the versions of everything that gq itself is built with. -->
  <groupId>io.gq</groupId>
  <artifactId>gq-bom</artifactId>
  <version>0.5.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>gq-bom</name>
  <description>Versions of what other projects use of gq, for their dependencyManagement</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
  <build>
    <plugins>
      <!-- known here, too, so that mvn spotless:apply runs for the whole build -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.11.0</version>
        <configuration><skip>true</skip></configuration>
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
