package io.novakms.admin;

import io.novakms.config.KmsConfig;
import io.novakms.node.NodeObserver;
import io.novakms.secret.custody.Custody;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Resource;
import jakarta.ejb.ConcurrencyManagement;
import jakarta.ejb.ConcurrencyManagementType;
import jakarta.ejb.Singleton;
import jakarta.ejb.Startup;
import jakarta.ejb.TransactionAttribute;
import jakarta.ejb.TransactionAttributeType;
import jakarta.enterprise.concurrent.ManagedThreadFactory;
import jakarta.inject.Inject;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Shows this node to JMX consoles for as long as the application is deployed. It has nothing to
 * roll back: no lock, no transaction.
 */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
public class NodeRegistration {
  @Inject private NodeObserver observer;
  @Inject private KmsConfig config;
  @Inject private JmxRunner runner;
  @Inject private Custody custody;
  @Resource private ManagedThreadFactory threads;

  private Registration registration;
  private ScheduledExecutorService keeper;

  /** With the start of the application. */
  @PostConstruct
  void start() {
    registration =
        Registration.of(
            ManagementFactory.getPlatformMBeanServer(),
            runner.addTo(NodeBean.attributes(observer, config, custody)));
    keeper = Executors.newSingleThreadScheduledExecutor(threads);
    keeper.scheduleWithFixedDelay(registration::keep, 1, 1, TimeUnit.SECONDS);
  }

  /** With its end. */
  @PreDestroy
  void stop() {
    keeper.shutdown();
    registration.close();
  }
}
