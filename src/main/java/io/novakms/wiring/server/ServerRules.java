package io.novakms.wiring.server;

import io.novakms.node.Finding;
import io.novakms.safety.Inspection;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/** Checks the application server's version and set-up for {@code nova-kms cluster check}. */
public final class ServerRules {
  /** The Community edition has the year in its version. The commercial one has other fixes. */
  private static final Pattern PAYARA_COMMUNITY =
      Pattern.compile("Payara (\\d{1,3}\\.20\\d\\d\\.[1-9]\\d?).*");

  private static final Pattern FLAWED_WILDFLY = Pattern.compile("WildFly [23]\\d\\..*");
  private static final Runtime.Version FIXED_PAYARA = Runtime.Version.parse("7.2026.11");

  private ServerRules() {}

  /** Checks the server that runs this node. If it does not tell, that is listed as not checked. */
  public static void check(Inspection found) {
    try {
      if (PayaraProperties.isPayara()) {
        checkPayara(found);
      } else {
        checkWildFly(found);
      }
    } catch (ReflectiveOperationException
        | JMException
        | JMRuntimeException
        | SecurityException e) {
      found.skip(
          "The application server's version, set-up and other applications, which the node can't read.");
    }
  }

  private static void checkPayara(Inspection found) throws ReflectiveOperationException {
    PayaraServices payara = new PayaraServices(ServerRules.class.getClassLoader());
    ServerCheck.ofPayara(List.of(), PayaraListener.all(payara))
        .map(ServerRules::notSetUp)
        .ifPresent(found::add);
    Class<?> version = payara.type("com.sun.appserv.server.util.Version");
    checkVersion("Payara " + version.getMethod("getVersionNumber").invoke(null), found);
    checkAlone(PayaraApplications.others(payara), found);
  }

  private static void checkWildFly(Inspection found) throws JMException {
    MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
    ObjectName root = new ObjectName("jboss.as:management-root=server");
    checkVersion("WildFly " + beans.getAttribute(root, "productVersion"), found);
    WildFlyBeans server = new WildFlyBeans(beans);
    if (server.isVisible()) {
      ServerCheck.ofWildFly(server.speaksHttp2(), server.answers404(), server.redirectsConsole())
          .map(ServerRules::notSetUp)
          .ifPresent(found::add);
      checkAlone(server.otherApplications(ServerRules.class.getClassLoader().getName()), found);
    } else {
      found.skip(
          "WildFly's set-up and other applications, which role-based access hides from the node.");
    }
  }

  /** Reports the other applications that run in the node's process. */
  static void checkAlone(List<String> others, Inspection found) {
    if (!others.isEmpty()) {
      found.add(
          Finding.critical(
              "other_application",
              "The node's server also runs " + String.join(", ", others) + ".",
              "Any code in the same process can read the master secret.",
              "Give the node a server of its own. Unless you trust that code, rotate the master secret afterwards."));
    }
  }

  /** Judges a server's name and version by the flaws that docs/reference/servers.md lists. */
  static void checkVersion(String server, Inspection found) {
    Matcher payara = PAYARA_COMMUNITY.matcher(server);
    boolean isFlawed =
        payara.matches()
            ? Runtime.Version.parse(payara.group(1)).compareTo(FIXED_PAYARA) < 0
            : FLAWED_WILDFLY.matcher(server).matches();
    if (isFlawed) {
      found.warn(
          "server_has_known_flaws",
          server + " has known security flaws.",
          "An attacker may get around the server's or a proxy's access control.",
          "Change the server, or limit the exposure. See docs/reference/servers.md#supported-servers.");
    }
    found.skip("Whether " + server + " and Java " + Runtime.version() + " have security updates.");
  }

  private static Finding notSetUp(String warning) {
    return Finding.warning(
        "server_not_set_up",
        "The application server lacks settings of server-config.",
        "Requests and health probes may fail.",
        "Follow the node's warning: " + warning + ".");
  }
}
