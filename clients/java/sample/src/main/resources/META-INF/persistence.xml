<?xml version="1.0" encoding="UTF-8"?>
<persistence xmlns="https://jakarta.ee/xml/ns/persistence" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="https://jakarta.ee/xml/ns/persistence https://jakarta.ee/xml/ns/persistence/persistence_3_0.xsd" version="3.0">
  <persistence-unit name="shop">
    <jta-data-source>java:app/jdbc/shop</jta-data-source>
    <shared-cache-mode>NONE</shared-cache-mode>
    <!-- Without these, the provider logs in during the deployment, which then needs the cluster. -->
    <properties>
      <!-- WildFly -->
      <property name="jakarta.persistence.database-product-name" value="PostgreSQL" />
      <property name="hibernate.boot.allow_jdbc_metadata_access" value="false" />
      <!-- Payara -->
      <property name="eclipselink.target-database" value="PostgreSQL" />
      <property name="eclipselink.session-event-listener" value="shop.ColdStart" />
    </properties>
  </persistence-unit>
</persistence>
