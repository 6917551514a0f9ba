package io.novakms.wiring.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

/** The node must recognize the pool that {@code server.cli} defines, and no other. */
class WildFlyTimerPoolTest {
  private static final String CONFIGURED = "jboss.as:subsystem=ejb3,thread-pool=nova-kms-timer";

  private final MBeanServer server = MBeanServerFactory.newMBeanServer();

  @Test
  void onlyThePoolOfTheScriptMayEndItsLastThread() throws IOException, JMException {
    server.registerMBean(poolOfTheScript(), new ObjectName(CONFIGURED));
    Pool timers = run("1", poolOfTheScript());
    Pool other = run("2", new Pool(1, 10, 1));

    WildFlyTimerPool.letIdleThreadsEnd(server);

    assertThat(timers.isAllowCoreThreadTimeOut()).isTrue();
    assertThat(other.isAllowCoreThreadTimeOut()).isFalse();
  }

  @Test
  void serverThatTheScriptDidNotConfigureIsLeftAlone() throws IOException, JMException {
    Pool similar = run("1", poolOfTheScript());

    WildFlyTimerPool.letIdleThreadsEnd(server);

    assertThat(similar.isAllowCoreThreadTimeOut()).isFalse();
  }

  private Pool run(String number, Pool pool) throws JMException {
    server.registerMBean(pool, new ObjectName("jboss.threads:type=thread-pool,name=" + number));
    return pool;
  }

  private static Pool poolOfTheScript() throws IOException {
    return new Pool(
        setting("core-threads, value=(\\d+)"),
        setting("max-threads, value=(\\d+)"),
        Duration.ofMillis(setting("keepalive-time, value=\\{time=(\\d+), unit=MILLISECONDS"))
            .toSeconds());
  }

  private static int setting(String pattern) throws IOException {
    Matcher line =
        Pattern.compile("thread-pool=nova-kms-timer:write-attribute\\(name=" + pattern)
            .matcher(Files.readString(Path.of("server-config/wildfly/server.cli")));
    assertThat(line.find()).as(pattern).isTrue();
    return Integer.parseInt(line.group(1));
  }

  /** The attributes that WildFly publishes for a running pool. */
  public interface PoolMXBean {
    int getCorePoolSize();

    int getMaximumPoolSize();

    long getKeepAliveTimeSeconds();

    boolean isAllowCoreThreadTimeOut();

    void setAllowCoreThreadTimeOut(boolean isAllowed);
  }

  private static final class Pool implements PoolMXBean {
    private final int core;
    private final int maximum;
    private final long keepAliveSeconds;
    private boolean mayTimeOut;

    Pool(int core, int maximum, long keepAliveSeconds) {
      this.core = core;
      this.maximum = maximum;
      this.keepAliveSeconds = keepAliveSeconds;
    }

    @Override
    public int getCorePoolSize() {
      return core;
    }

    @Override
    public int getMaximumPoolSize() {
      return maximum;
    }

    @Override
    public long getKeepAliveTimeSeconds() {
      return keepAliveSeconds;
    }

    @Override
    public boolean isAllowCoreThreadTimeOut() {
      return mayTimeOut;
    }

    @Override
    public void setAllowCoreThreadTimeOut(boolean isAllowed) {
      mayTimeOut = isAllowed;
    }
  }
}
