<?xml version="1.0" encoding="UTF-8"?>
<!-- Not a module of the build: tests/amqp/check.sh compiles it, and tools/lint.sh checks it with the parent's profile. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.gq</groupId>
    <artifactId>gq-parent</artifactId>
    <version>${revision}${changelist}</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>gq-tests-amqp-spring</artifactId>
  <name>gq-tests-amqp-spring</name>
  <description>A Spring AMQP application that runs while a broker is killed</description>
  <properties>
    <!-- The Spring Boot 4 of integrations/spring-boot. -->
    <spring-boot.version>4.2.1</spring-boot.version>
  </properties>
  <dependencies>
    <!-- In this version, spring-boot-starter-amqp is a client of AMQP 1.0. -->
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-rabbitmq</artifactId><version>${spring-boot.version}</version></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId></dependency>
  </dependencies>
</project>
