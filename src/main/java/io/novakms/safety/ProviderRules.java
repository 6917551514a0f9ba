package io.novakms.safety;

import io.novakms.config.KmsConfig;
import io.novakms.config.TypedUrl;
import io.novakms.model.Majority;
import io.novakms.node.Finding;
import io.novakms.registry.rpc.ProviderDissent;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds what is unsafe about the providers in {@code NODE_URL}. No finding quotes a URL. */
public final class ProviderRules {
  private static final int MIN_HOSTS = 3;

  private static final Finding WITHOUT_TLS =
      Finding.warning(
          "provider_without_tls",
          "NODE_URL has a remote provider without TLS.",
          "Anyone on the network path can answer in that provider's place.",
          "Use its https URL.");

  private static final Finding LISTED_TWICE =
      Finding.warning(
          "provider_listed_twice",
          "NODE_URL lists one host more than once.",
          "That provider has several votes, and may decide alone what the chain says.",
          "Move to an image that lists each provider once. See docs/guide/enclave.md#the-chain.");

  private ProviderRules() {}

  /**
   * Returns the public findings of a running node. A strict node includes a repeated provider,
   * because outsiders rely on the list and can't run the safety check.
   */
  public static List<Finding> ofRunningNode(KmsConfig config, List<ProviderDissent> dissent) {
    List<URI> urls = config.chain().urls();
    List<Finding> found = new ArrayList<>();
    if (!dissent.isEmpty()) {
      found.add(down(dissent, urls.size(), config.inEnclave()));
    }
    if (config.secret().attestation().strict()
        && urls.stream().map(ProviderRules::server).distinct().count() < urls.size()) {
      found.add(LISTED_TWICE);
    }
    return found;
  }

  /**
   * Returns why a node with {@code config} must not rely on its providers for a public chain, and
   * what its operator can state; empty if it may. An enclave's light client on loopback is exempt,
   * because it is part of the measured image.
   */
  public static Optional<String> refusalOnPublicChain(KmsConfig config) {
    List<URI> urls = config.chain().urls();
    if (config.inEnclave() && urls.stream().allMatch(Networks::isLoopback)) {
      return Optional.empty();
    }
    List<String> servers = urls.stream().map(ProviderRules::server).toList();
    int majority = new Majority(servers.size()).size();
    List<String> risks = new ArrayList<>();
    if (!config.providerChoices().allowsSingle()
        && servers.stream().anyMatch(one -> Collections.frequency(servers, one) >= majority)) {
      risks.add(
          "One provider in NODE_URL decides alone what this public chain says, so it could list a"
              + " node that gets the master secret. List three independent providers, or set"
              + " KMS_ALLOW_SINGLE_PROVIDER=true");
    }
    if (!config.providerChoices().allowsHttp() && urls.stream().anyMatch(Networks::isUnencrypted)) {
      risks.add(
          "NODE_URL reaches this public chain over plain http, so anyone on the network path could"
              + " list a node that gets the master secret. Use https, or set"
              + " KMS_ALLOW_HTTP_PROVIDER=true");
    }
    return risks.stream().reduce((first, second) -> first + ". " + second);
  }

  /** On loopback, each port is another program. */
  private static String server(URI url) {
    return hosts(List.of(url)).get(0) + (Networks.isLoopback(url) ? ":" + url.getPort() : "");
  }

  private static Finding down(List<ProviderDissent> dissent, int providers, boolean inEnclave) {
    int spare = providers - dissent.size() - new Majority(providers).size();
    return Finding.warning(
        "provider_down",
        dissent.stream().map(ProviderRules::describe).collect(Collectors.joining(" ")),
        (spare <= 0 ? "If another provider fails" : "If " + (spare + 1) + " more providers fail")
            + ", the node can't read the chain, and gives the master secret to nobody.",
        inEnclave
            ? "Check the provider's plan, and that the manifest's egress allows its name. If it"
                + " stays down, move to a new image. See docs/guide/enclave.md#the-chain."
            : "Check the provider's plan and the way to it, or replace it in NODE_URL. See"
                + " docs/guide/outage.md#change-providers.");
  }

  private static String describe(ProviderDissent provider) {
    String cause =
        switch (provider.cause()) {
          case NO_ANSWER -> "can't be reached or returns errors";
          case OLD_BLOCKS -> "returns old blocks";
          case OTHER_ANSWERS -> "returns different results";
        };
    Optional<String> time =
        provider.sinceAgreement().map(since -> "for " + since.toMinutes() + " minutes");
    return "Provider %s in NODE_URL (%s) %s, and has not agreed with the majority %s."
        .formatted(
            provider.position(), provider.domain(), cause, time.orElse("since the node started"));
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
    if (remote.stream().anyMatch(Networks::isUnencrypted)) {
      found.add(WITHOUT_TLS);
    }
  }

  /** Checks the providers of an image. */
  static void checkInEnclave(List<URI> urls, Inspection found) {
    List<String> hosts = hosts(urls);
    int dispensable = hosts.size() - new Majority(hosts.size()).size();
    if (hosts.stream().anyMatch(host -> Collections.frequency(hosts, host) > dispensable)) {
      found.warn(
          "single_chain_source",
          "The enclave can't read the chain without one host of NODE_URL.",
          "An image can't be changed. If that source stops for good, the node closes and gives the"
              + " master secret to nobody, so only custodians can recover the keys.",
          "Move to an image with three independent https providers in NODE_URL while the source"
              + " still works. See docs/guide/enclave.md#the-chain.");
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
