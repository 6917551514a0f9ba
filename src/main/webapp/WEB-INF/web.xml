<?xml version="1.0" encoding="UTF-8"?>
<web-app xmlns="https://jakarta.ee/xml/ns/jakartaee"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="https://jakarta.ee/xml/ns/jakartaee https://jakarta.ee/xml/ns/jakartaee/web-app_6_0.xsd"
         version="6.0">
  <display-name>Nova KMS</display-name>

  <!-- No library of the WAR brings servlets of its own: none is searched for them. -->
  <absolute-ordering/>

  <!-- RESTEasy warns where nothing is said of this; the application writes its answers itself. -->
  <context-param>
    <param-name>resteasy.preferJacksonOverJsonB</param-name>
    <param-value>true</param-value>
  </context-param>

  <!-- No bean lives as long as a request or a session: Weld need not make these contexts for each. -->
  <context-param>
    <param-name>org.jboss.weld.context.mapping</param-name>
    <param-value>none</param-value>
  </context-param>
  <!-- Nor guard them: it would warn twice of each request that ends on another thread than it began. -->
  <context-param>
    <param-name>org.jboss.weld.context.ignore.guard</param-name>
    <param-value>false</param-value>
  </context-param>

  <!-- Around everything else: a request holds no thread while its client is waited for. A second
       dispatch comes where the body was. -->
  <filter>
    <filter-name>exchange</filter-name>
    <filter-class>io.novakms.http.exchange.ExchangeFilter</filter-class>
    <async-supported>true</async-supported>
  </filter>
  <filter-mapping>
    <filter-name>exchange</filter-name>
    <url-pattern>/*</url-pattern>
    <dispatcher>REQUEST</dispatcher>
    <dispatcher>ASYNC</dispatcher>
  </filter-mapping>

  <!-- The id and the measure of a request, the headers of every answer, and the direct routes. -->
  <filter>
    <filter-name>request-context</filter-name>
    <filter-class>io.novakms.http.RequestContextFilter</filter-class>
    <async-supported>true</async-supported>
  </filter>
  <filter-mapping>
    <filter-name>request-context</filter-name>
    <url-pattern>/*</url-pattern>
    <dispatcher>REQUEST</dispatcher>
    <dispatcher>ASYNC</dispatcher>
    <dispatcher>ERROR</dispatcher>
  </filter-mapping>

  <!-- What the server itself refuses, before JAX-RS is asked, is answered in the protocol's shape. -->
  <servlet>
    <servlet-name>errors</servlet-name>
    <servlet-class>io.novakms.http.message.ErrorServlet</servlet-class>
    <async-supported>true</async-supported>
  </servlet>
  <servlet-mapping>
    <servlet-name>errors</servlet-name>
    <url-pattern>/.error</url-pattern>
  </servlet-mapping>
  <error-page>
    <location>/.error</location>
  </error-page>
</web-app>
