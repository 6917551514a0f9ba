<?xml version="1.0" encoding="UTF-8"?>
<arquillian xmlns="http://jboss.org/schema/arquillian"
            xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
            xsi:schemaLocation="http://jboss.org/schema/arquillian http://jboss.org/schema/arquillian/arquillian_1_0.xsd">
  <container qualifier="payara-micro" default="true">
    <configuration>
      <property name="microJar">${payara.micro.jar}</property>
      <property name="startupTimeoutInSeconds">600</property>
      <!-- The settings of the node under test, and a JVM that is quick to start. -->
      <property name="cmdOptions">-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UseBASE64Intrinsics -Xmx512m -Dorg.glassfish.startupThreadPolicy=USE_NO_THREADS -DIN_ENCLAVE=false -DKMS_KEYSTORE_PASSWORD=none -DKMS_CUSTODIANS=none -DKMS_ALLOW_TMPFS=true -DNOVA_APP_REGISTRY_ADDRESS=0x5fbdb2315678afecb367f032d93f642f64180aa3 -DKMS_REGISTRY_ADDRESS=0xe7f1725e7734ce288f8367e1bb143e90bb3f0512 -DKMS_APP_ID=1 -DKMS_DATA_DIR=none -DKMS_EMPTY_START=accept -DKMS_NEW_SECRET=accept -DCHAIN_MAX_AGE_SECONDS=0 -DKMS_WRITE_CONCERN=local -DKMS_NODE_TICK_SECONDS=1 -DKMS_GATE_LEASE_SECONDS=30 -DRATE_LIMIT_PER_MINUTE=1000000 -DNONCE_RATE_LIMIT_PER_MINUTE=1000000 -DPUBLIC_RATE_LIMIT_PER_MINUTE=1000000</property>
      <!-- Keeps out the option of the container that would start Hazelcast after all. -->
      <property name="clusterEnabled">true</property>
      <property name="extraMicroOptions">--nohazelcast --disablephonehome --prebootcommandfile src/test/resources/payara/before-boot.txt</property>
    </configuration>
  </container>
  <container qualifier="wildfly">
    <configuration>
      <property name="jbossHome">${wildfly.home}</property>
      <!-- Other tests copy the distribution, so this server writes into a copy of its own. -->
      <property name="setupCleanServerBaseDir">true</property>
      <property name="startupTimeoutInSeconds">600</property>
      <property name="managementPort">${wildfly.management.port:0}</property>
      <property name="javaVmArguments">-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UseBASE64Intrinsics -Xmx512m -Djboss.management.http.port=${wildfly.management.port:0} -Djboss.http.port=${wildfly.http.port:0} -Djboss.https.port=0</property>
    </configuration>
  </container>
</arquillian>
