<?xml version="1.0" encoding="UTF-8"?>
<jboss-deployment-structure xmlns="urn:jboss:deployment-structure:1.3">
  <deployment>
    <!-- Spans would contain request paths, and thereby the names of apps' keys. -->
    <exclude-subsystems>
      <subsystem name="microprofile-telemetry"/>
      <subsystem name="opentelemetry"/>
    </exclude-subsystems>
    <!-- The WAR's own Jackson, not the server's: answers are the same on every server. -->
    <exclusions>
      <module name="com.fasterxml.jackson.core.jackson-annotations"/>
      <module name="com.fasterxml.jackson.core.jackson-core"/>
      <module name="com.fasterxml.jackson.core.jackson-databind"/>
      <module name="com.fasterxml.jackson.datatype.jackson-datatype-jdk8"/>
      <module name="com.fasterxml.jackson.datatype.jackson-datatype-jsr310"/>
      <module name="org.jboss.resteasy.resteasy-jackson2-provider"/>
      <module name="org.jboss.resteasy.resteasy-json-binding-provider"/>
      <!-- No route has constraints, which would be looked for at each request. -->
      <module name="org.jboss.resteasy.resteasy-validator-provider"/>
    </exclusions>
  </deployment>
</jboss-deployment-structure>
