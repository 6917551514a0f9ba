package io.novakms.safety;

import io.novakms.config.TypedUrl;
import io.novakms.model.Majority;
import io.novakms.node.Finding;
import java.net.URI;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** Finds what is unsafe about the providers in {@code NODE_URL}. No finding quotes a URL. */
public final class ProviderRules {
  private static final int MIN_HOSTS = 3;

  private ProviderRules() {}

  /** Returns the finding for an enclave that can't read the chain once one source has stopped. */
  public static Finding singleSource(String summary) {
    return Finding.warning(
        "single_chain_source",
        summary,
        "An image can't be changed. If that source stops for good, the node closes and gives the"
            + " master secret to nobody, so only custodians can recover the keys.",
        "Move to an image with three independent https providers in NODE_URL while the source"
            + " still works. See docs/guide/enclave.md#the-chain.");
  }

  /** Checks the providers of a node whose operator can replace them with a restart. */
  static void checkOutsideEnclave(List<URI> urls, Inspection found) {
    List<URI> remote = urls.stream().filter(url -> !Networks.isPrivate(url)).toList();
    if (!remote.isEmpty() && hosts(urls).stream().distinct().count() < MIN_HOSTS) {
      found.warn(
          "few_providers",
          "NODE_URL has fewer than three different hosts.",
          "One provider can stop the node, and a sole provider can invent members and apps.",
          "Use three independent providers, unless this is your own chain node or light client.");
    }
    requireTls(remote, found);
  }

  /** Checks the providers of an image. Its host relays all traffic, even to private addresses. */
  static void checkInEnclave(List<URI> urls, Inspection found) {
    List<String> hosts = hosts(urls);
    int dispensable = hosts.size() - new Majority(hosts.size()).size();
    if (hosts.stream().anyMatch(host -> Collections.frequency(hosts, host) > dispensable)) {
      found.add(singleSource("The enclave can't read the chain without one host of NODE_URL."));
    }
    requireTls(urls, found);
  }

  private static void requireTls(List<URI> urls, Inspection found) {
    if (urls.stream().anyMatch(Networks::isUnencrypted)) {
      found.warn(
          "provider_without_tls",
          "NODE_URL has a remote provider without TLS.",
          "Anyone on the network path can answer in that provider's place.",
          "Use its https URL.");
    }
  }

  /** Returns the host of each URL, with one spelling for each host. */
  private static List<String> hosts(List<URI> urls) {
    return urls.stream()
        .map(url -> Networks.isLoopback(url) ? "localhost" : TypedUrl.host(url))
        .map(host -> host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""))
        .toList();
  }
}
