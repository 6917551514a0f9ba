package io.novakms.registrar;

import io.novakms.model.AppId;
import io.novakms.model.Parsing;
import io.novakms.model.Wallet;
import io.novakms.registry.Instance;
import io.novakms.registry.Member;
import io.novakms.tool.Machine;
import io.novakms.tool.OwnedContracts;
import io.novakms.tool.ToolException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Keeps two members from having one URL. Only one of them could answer, but both would count in
 * every majority.
 */
record MemberUrls(Owner owner, OwnedContracts contracts, boolean isForced) {
  /**
   * Checks the URLs that instances of {@code app} are about to get, if that app is the KMS.
   *
   * @throws ToolException if one is taken; with {@code --force}, that is only a warning
   */
  void requireFree(AppId app, Map<Wallet, String> urls) {
    if (!contracts.kmsApp().equals(Optional.of(app))) {
      return;
    }
    Map<URI, Wallet> wanted = new HashMap<>();
    List<String> conflicts = new ArrayList<>();
    for (Wallet wallet : new TreeSet<>(urls.keySet())) {
      URI url = normalized(urls.get(wallet)).orElse(null);
      Wallet other = url == null ? null : wanted.putIfAbsent(url, wallet);
      if (other != null) {
        conflicts.add(
            "%s and %s both have %s. Give each node its own URL.".formatted(other, wallet, url));
      }
    }
    for (Instance other : contracts.activeInstances(contracts.app(app))) {
      Optional<URI> url = normalized(other.url()).filter(wanted::containsKey);
      if (url.isPresent() && !urls.containsKey(other.wallet()) && isMember(other)) {
        conflicts.add(
            "Instance %s is already a member at %s. If its node was replaced, remove it first:"
                .formatted(other.id(), url.get()));
        conflicts.add("  nova-kms registry remove " + other.wallet());
      }
    }
    if (isForced) {
      conflicts.forEach(owner::warn);
    } else if (!conflicts.isEmpty()) {
      throw new ToolException(
          String.join("\n", conflicts)
              + "\nTwo records with one URL both count in every majority. Nothing was sent."
              + " If the removal is already under way, add --force");
    }
  }

  private boolean isMember(Instance instance) {
    return new Member(instance, contracts.version(instance.appId(), instance.versionId()).status())
        .isEligible();
  }

  /** Returns the URL as nodes read it, or nothing if they can't use it. */
  private static Optional<URI> normalized(String url) {
    return Parsing.attempt(() -> Machine.ANY_URL.check(url));
  }
}
