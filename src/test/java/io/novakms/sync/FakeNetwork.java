package io.novakms.sync;

import io.novakms.crypto.StrictJson;
import io.novakms.crypto.SyncMac;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerFaults;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.PeerTransport;
import io.novakms.peer.ProtocolNumber;
import io.novakms.tee.TeeException;
import io.novakms.testing.ScriptedPeers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A network in memory between replicas, with the faults of a real one. Bodies travel as text, and
 * are held against the limit of a payload as an envelope would be.
 */
public final class FakeNetwork {
  /** What happens to a request. */
  public enum Weather {
    FINE,
    /** It does not arrive. */
    DROP,
    /** It arrives and is answered, and the answer is lost. */
    LOSE_ANSWER,
    /** It arrives twice, the second time late; the answer is that of the first. */
    DUPLICATE,
    /** It is on its way until {@link #deliverDelayed}, which brings its answer then. */
    DELAY,
    /** It is answered by nothing, ever. */
    HANG,
    /** It arrives, and the answer is garbled. */
    CORRUPT,
    /** 503. */
    CLOSED,
    /** 403. */
    FORBID,
    /** 400. */
    BAD_REQUEST,
    /** It does not leave, as the sender's TEE does not seal it. */
    TEE_DOWN,
    /** 413 for more than one record. */
    ONE_AT_A_TIME
  }

  /** A request as it was sent. */
  public record Sent(Wallet from, Wallet to, ObjectNode body) {
    /** How many records it has. */
    public int records() {
      return body.path("data").valueStream().mapToInt(JsonNode::size).sum();
    }

    public String type() {
      return body.path("type").stringValue(null);
    }
  }

  private record Way(Wallet from, Wallet to) {}

  /** A node on this network, which may be a legacy one. */
  public interface Host {
    Wallet wallet();

    /** Whether its process runs. */
    boolean isUp();

    PeerStatus status();

    long maxPayloadBytes();

    /** Answers a request as its HTTP entry would. */
    ObjectNode answer(Wallet from, ObjectNode inner, SyncMac mac);
  }

  private final Map<Wallet, Host> hosts = new HashMap<>();
  private final Map<Way, Weather> weather = new ConcurrentHashMap<>();
  private final Map<Way, PeerKind> kinds = new ConcurrentHashMap<>();
  private final List<Runnable> delayed = new ArrayList<>();

  /** Every request that left a replica. */
  public final List<Sent> sent = Collections.synchronizedList(new ArrayList<>());

  /** Every call that never ends by itself. */
  public final List<CompletableFuture<JsonNode>> hanging =
      Collections.synchronizedList(new ArrayList<>());

  /** The time since the last long transfer, as every node's transport reports it. */
  public volatile Optional<Duration> sinceLongTransfer = Optional.empty();

  /** The number that all replicas have stated. Without one, they are sent no key records. */
  volatile int protocolNumber = ProtocolNumber.NONE;

  /** The requests of the long transfers that every node reports as running. */
  public volatile List<JsonNode> longTransfers = List.of();

  public void add(Host host) {
    hosts.put(host.wallet(), host);
  }

  /** Sets the weather on the way of requests from one replica to another. */
  public void set(Host from, Host to, Weather now) {
    weather.put(new Way(from.wallet(), to.wallet()), now);
  }

  /** Sets the weather of all requests to these replicas. */
  public void setTo(Weather now, Host... those) {
    for (Host to : those) {
      hosts.values().forEach(from -> set(from, to, now));
    }
  }

  /** Sets the weather of all requests of a replica. */
  public void setFrom(Weather now, Host from) {
    hosts.values().forEach(to -> set(from, to, now));
  }

  /** The requests that were sent to a node. */
  public List<Sent> sentTo(Host to) {
    return sent.stream().filter(one -> one.to().equals(to.wallet())).toList();
  }

  public void allFine() {
    weather.clear();
  }

  /** Lets what was delayed arrive now, in the order of {@code random}. */
  public void deliverDelayed(Random random) {
    List<Runnable> now = new ArrayList<>(delayed);
    delayed.clear();
    Collections.shuffle(now, random);
    now.forEach(Runnable::run);
  }

  /** How {@code from} sends. */
  public PeerTransport from(Wallet from) {
    return new ScriptedPeers(
        peer -> status(from, peer),
        (peer, body, mac, time) ->
            peer.fault().isPresent()
                ? CompletableFuture.failedFuture(PeerFaults.of(Fault.UNREACHABLE))
                : send(from, peer.wallet(), withoutProcess(body), mac.orElseThrow()),
        () -> sinceLongTransfer,
        () -> longTransfers,
        peer -> kinds.getOrDefault(new Way(from, peer.wallet()), PeerKind.UNKNOWN),
        () -> protocolNumber);
  }

  /** A real transport learns the kind from a sealed response, which it also gets with a status. */
  private PeerStatus identify(Wallet from, Host host) {
    PeerStatus status = host.status();
    kinds.put(
        new Way(from, host.wallet()),
        status.protocol().isEmpty() ? PeerKind.NATIVE : PeerKind.OURS);
    return status;
  }

  /** This network has no URLs at which a process could be confirmed; the simulation has them. */
  private static ObjectNode withoutProcess(ObjectNode body) {
    ObjectNode rest = JsonNodeFactory.instance.objectNode().setAll(body);
    rest.remove("process");
    return rest;
  }

  /** How {@code from} asks for a status. */
  public CompletableFuture<PeerStatus> status(Wallet from, Peer peer) {
    Weather now = weather(from, peer.wallet());
    if (peer.fault().isEmpty() && now == Weather.HANG) {
      return new CompletableFuture<>();
    }
    Host to = hosts.get(peer.wallet());
    return peer.fault().isEmpty() && now != Weather.DROP && to.isUp()
        ? CompletableFuture.completedFuture(identify(from, to))
        : CompletableFuture.failedFuture(PeerFaults.of(Fault.UNREACHABLE));
  }

  private CompletableFuture<JsonNode> send(Wallet from, Wallet to, ObjectNode body, SyncMac mac) {
    sent.add(new Sent(from, to, body));
    CompletableFuture<JsonNode> answer = new CompletableFuture<>();
    switch (weather(from, to)) {
      case FINE -> arrive(from, to, body, mac, answer);
      case DROP -> answer.completeExceptionally(PeerFaults.of(Fault.UNREACHABLE));
      case LOSE_ANSWER -> {
        arrive(from, to, body, mac, new CompletableFuture<>());
        answer.completeExceptionally(PeerFaults.of(Fault.TIMED_OUT));
      }
      case DUPLICATE -> {
        arrive(from, to, body, mac, answer);
        delayed.add(() -> arrive(from, to, body, mac, new CompletableFuture<>()));
      }
      case DELAY -> delayed.add(() -> arrive(from, to, body, mac, answer));
      case HANG -> hanging.add(answer);
      case CORRUPT -> {
        arrive(from, to, body, mac, new CompletableFuture<>());
        answer.complete(JsonNodeFactory.instance.objectNode().put("status", "maybe"));
      }
      case CLOSED -> answer.completeExceptionally(PeerFaults.refused(503));
      case FORBID -> answer.completeExceptionally(PeerFaults.refused(403));
      case TEE_DOWN -> answer.completeExceptionally(new TeeException("the TEE is down", null));
      case BAD_REQUEST -> answer.completeExceptionally(PeerFaults.refused(400));
      case ONE_AT_A_TIME -> {
        if (new Sent(from, to, body).records() > 1) {
          answer.completeExceptionally(PeerFaults.refused(413));
        } else {
          arrive(from, to, body, mac, answer);
        }
      }
      default -> throw new IllegalStateException();
    }
    return answer;
  }

  private void arrive(
      Wallet from, Wallet to, ObjectNode body, SyncMac mac, CompletableFuture<JsonNode> answer) {
    Host receiver = hosts.get(to);
    try {
      if (!receiver.isUp()) {
        throw PeerFaults.of(Fault.UNREACHABLE);
      }
      String text = body.toString();
      if (envelopeBytes(text) > receiver.maxPayloadBytes()) {
        throw PeerFaults.refused(413);
      }
      String inner = receiver.answer(from, StrictJson.object(text), mac).toString();
      if (envelopeBytes(inner) > hosts.get(from).maxPayloadBytes()) {
        throw PeerFaults.of(Fault.TOO_LARGE);
      }
      identify(from, receiver);
      answer.complete(StrictJson.object(inner));
    } catch (PeerException e) {
      answer.completeExceptionally(e);
    } catch (KmsException e) {
      answer.completeExceptionally(PeerFaults.refused(httpStatus(e.kind())));
    }
  }

  /** Returns the failure of a request whose response refers to a value that it must not fetch. */
  public static MissingValueException missingValue() {
    return new MissingValueException();
  }

  /** What {@code text} takes as the hex of an envelope around it. */
  public static long envelopeBytes(String text) {
    int spkiHex = 240;
    int nonceAndTagHex = 24 + 32;
    String names = "{\"sender_tee_pubkey\":\"\",\"nonce\":\"\",\"encrypted_data\":\"\"}";
    int utf8 = text.getBytes(StandardCharsets.UTF_8).length;
    return 2L * utf8 + spkiHex + nonceAndTagHex + names.length();
  }

  private static int httpStatus(KmsException.Kind kind) {
    return switch (kind) {
      case BAD_REQUEST -> 400;
      case FORBIDDEN, UNAUTHORIZED -> 403;
      case TOO_LARGE -> 413;
      case UNAVAILABLE -> 503;
      default -> 500;
    };
  }

  private Weather weather(Wallet from, Wallet to) {
    return weather.getOrDefault(new Way(from, to), Weather.FINE);
  }
}
