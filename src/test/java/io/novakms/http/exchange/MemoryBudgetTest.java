package io.novakms.http.exchange;

import static io.novakms.http.exchange.MemoryBudget.ITSELF;
import static io.novakms.model.KmsException.Kind.TOO_LARGE;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.auth.BusyException;
import io.novakms.auth.RateLimitedException;
import io.novakms.http.exchange.MemoryBudget.Reservation;
import io.novakms.model.AddressBlock;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.testing.Members;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Who gets how much of the memory for requests: of 800 KB all but {@code /sync} get 600, a member
 * 600, and an app and a client address 300 each.
 */
class MemoryBudgetTest {
  private static final int KB = 1000;

  private static final AddressBlock EVERYBODY = AddressBlock.parse("127.0.0.1");

  private final MemoryBudget budget = new MemoryBudget(800 * KB);
  private final MemoryBudget large = new MemoryBudget(1 << 30);

  /** The numbers of the requests at the shared address that had to make room. */
  private final List<Integer> ended = Collections.synchronizedList(new ArrayList<>());

  @Test
  void clientAddressHasItsShareWhateverItsApps() {
    holding(app(1, 7), 200);
    holding(app(2, 7), 100);

    assertThatThrownBy(() -> app(3, 7)).isInstanceOf(RateLimitedException.class);
    assertThatCode(() -> holding(app(3, 8), 300)).doesNotThrowAnyException();
  }

  @Test
  void appHasItsShareWhateverItsAddresses() {
    holding(app(1, 1), 200);
    Reservation second = holding(app(1, 2), 100);

    assertThatThrownBy(() -> second.add(1)).isInstanceOf(RateLimitedException.class);
    assertThatCode(() -> holding(app(2, 3), 300)).doesNotThrowAnyException();
  }

  @Test
  void holdersLeaveEachOtherAndTheInstancesMemory() {
    holding(holder(budget, 1), 75);
    assertThatThrownBy(() -> holder(budget, 1)).isInstanceOf(RateLimitedException.class);
    holding(holder(budget, 2), 75);

    assertThatThrownBy(() -> holder(budget, 3)).isInstanceOf(RateLimitedException.class);
    assertThatCode(() -> holding(app(1, 9), 150)).doesNotThrowAnyException();
  }

  @Test
  void holdersLeaveEachOtherAndTheInstancesPlaces() {
    IntStream.range(0, 8).forEach(_ -> holder(large, 1));
    assertThatThrownBy(() -> holder(large, 1)).isInstanceOf(RateLimitedException.class);
    IntStream.range(0, 8).forEach(_ -> holder(large, 2));

    assertThatThrownBy(() -> holder(large, 3)).isInstanceOf(RateLimitedException.class);
  }

  @Test
  void singleRequestOfAHolderMayBeAsLargeAsAnInstances() {
    Reservation only = holding(holder(budget, 1), 300);

    assertRefusedAs(TOO_LARGE, () -> only.add(1));
    only.close();
    assertThat(budget.owners()).isZero();
  }

  private static Reservation holder(MemoryBudget memory, int number) {
    Reservation request = memory.begin(false);
    try {
      request.ofClient(AddressBlock.parse("10.0.1." + number));
      request.ofHolder(AppId.of(1), Members.wallet(number));
      return request;
    } catch (RateLimitedException e) {
      request.close();
      throw e;
    }
  }

  @Test
  void whatArrivedBeforeTheAppWasKnownCountsForItsShare() {
    holding(app(1, 1), 200);
    Reservation unproven = holding(client(2, false), 200);

    assertThatThrownBy(() -> unproven.ofApp(AppId.of(1))).isInstanceOf(RateLimitedException.class);
    assertThatCode(() -> unproven.ofApp(AppId.of(2))).doesNotThrowAnyException();
  }

  @Test
  void appsAndStrangersLeaveAPartForMembers() {
    holding(app(1, 1), 300);
    holding(client(2, false), 300);

    assertThatThrownBy(() -> client(3, false)).isInstanceOf(BusyException.class);
    assertThatCode(() -> holding(member(1, 4), 200)).doesNotThrowAnyException();
    assertThatThrownBy(() -> member(2, 5)).isInstanceOf(BusyException.class);
  }

  @Test
  void memberHasItsShareInPlaceOfThatOfItsAddress() {
    Reservation first = holding(member(1, 1), 600);

    assertRefusedAs(TOO_LARGE, () -> first.add(1));
    assertThatThrownBy(() -> member(1, 1)).isInstanceOf(BusyException.class);
    assertThatCode(() -> holding(member(2, 1), 160)).doesNotThrowAnyException();
  }

  @Test
  void requestThatNeverFitsIsTooLarge() {
    assertRefusedAs(TOO_LARGE, () -> app(1, 1).add(300 * KB));
    assertRefusedAs(TOO_LARGE, () -> member(1, 2).add(600 * KB));
  }

  @Test
  void requestsUnderWayAreLimitedForEachClientAppAndMember() {
    assertLimit(128, any -> client(large, 1, false), RateLimitedException.class);
    assertLimit(32, client -> ofApp(client(large, client, false), 1), RateLimitedException.class);
    assertLimit(16, any -> ofMember(client(large, 1, true), 1), BusyException.class);
  }

  @Test
  void deferredRequestsOfAnAppCountOnlyWithTheirMemory() {
    List<Reservation> waiting =
        IntStream.range(0, 500).mapToObj(_ -> deferred(large, 1, 1)).toList();
    waiting.forEach(Reservation::reserveWait);

    ofApp(client(large, 1, false), 1).close();

    waiting.forEach(request -> request.handled(KB));
    waiting.forEach(Reservation::close);
    assertThat(large.owners()).isZero();
  }

  @Test
  void deferredRequestsDoNotCountForTheirClientWhileTheyAuthenticate() {
    IntStream.range(0, 128).forEach(_ -> client(large, 1, false).leaveServerThread());

    assertThatCode(() -> client(large, 1, false)).doesNotThrowAnyException();
  }

  @Test
  void unsentRefusalsOfDeferredRoutesDoNotCountAsRequestsOfTheirClient() {
    for (int i = 0; i < 128; i++) {
      Reservation refused = client(large, 1, false);
      refused.leaveServerThread();
      refused.handled(KB);
    }

    assertThatCode(() -> client(large, 1, false)).doesNotThrowAnyException();
  }

  @Test
  void waitingRequestsLeaveAQuarterOfTheirAppsShare() {
    Reservation first = holding(deferred(budget, 1, 1), 226);
    first.reserveWait();

    Reservation second = deferred(budget, 1, 2);

    assertThatThrownBy(second::reserveWait).isInstanceOf(RateLimitedException.class);
    assertThat(second.isOverload()).isTrue();
    assertThatCode(deferred(budget, 2, 1)::reserveWait).doesNotThrowAnyException();
  }

  @Test
  void waitingRequestsOfAllAppsLeaveAQuarterOfTheirMemory() {
    Reservation first = holding(deferred(budget, 1, 1), 33);
    first.reserveWait();
    holding(deferred(budget, 2, 2), 240).reserveWait();
    holding(deferred(budget, 3, 3), 220).reserveWait();

    try (Reservation ofBusyApp = deferred(budget, 3, 4)) {
      assertThatThrownBy(ofBusyApp::reserveWait).isInstanceOf(RateLimitedException.class);
    }
    assertThatCode(deferred(budget, 4, 4)::reserveWait).doesNotThrowAnyException();
    assertThatThrownBy(deferred(budget, 5, 5)::reserveWait)
        .isInstanceOf(RateLimitedException.class);
    assertThatCode(first::reserveWait).doesNotThrowAnyException();
  }

  private static Reservation deferred(MemoryBudget budget, int app, int client) {
    Reservation request = client(budget, client, false);
    request.leaveServerThread();
    return ofApp(request, app);
  }

  @Test
  void slowestAtASharedAddressMakesRoomForTheNext() {
    Reservation first = holding(everybody(1), 150);
    holding(everybody(2), 140);
    assertThat(ended).isEmpty();

    Reservation third = everybody(3);
    assertThat(ended).containsExactly(1);
    assertThatThrownBy(() -> first.add(1)).isInstanceOf(BusyException.class);
    third.add(200 * KB);
    assertThat(ended).containsExactly(1, 2);
    assertThatCode(() -> holding(client(9, false), 300)).doesNotThrowAnyException();
    third.close();
    assertThat(budget.taken()).isEqualTo(300 * KB);
  }

  @Test
  void requestThatIsHandledGivesWayToNone() {
    Reservation handled = holding(everybody(1), 290);
    handled.stopWaitingForClient();
    try (Reservation next = everybody(2)) {
      assertThatThrownBy(() -> next.add(1)).isInstanceOf(RateLimitedException.class);
    }
    assertThat(ended).isEmpty();

    handled.handled(250 * KB);
    everybody(2);
    assertThat(ended).containsExactly(1);
  }

  @Test
  void requestIsAdmittedWhileAnEndedOneIsStillClosing() {
    Reservation closing = budget.begin(false);
    closing.ofSharedAddress(EVERYBODY, () -> ended.add(1));
    holding(closing, 300).waitForClient();

    assertThatCode(() -> arrived(budget, 2).ofApp(AppId.of(1))).doesNotThrowAnyException();
    assertThat(ended).containsExactly(1);
  }

  @Test
  void requestsBeyondTheShareOfASharedAddressStayWithinTheBudget() {
    IntStream.range(0, 600 * KB / ITSELF).forEach(number -> arrived(budget, number));

    assertThatThrownBy(() -> arrived(budget, -1)).isInstanceOf(BusyException.class);
    assertThatCode(() -> holding(member(1, 1), 200)).doesNotThrowAnyException();
  }

  @Test
  void promptClientOutlastsAnyNumberOfSlowOnes() {
    Reservation prompt = arrived(budget, 0);
    IntStream.range(1, 100).forEach(this::everybody);
    prompt.handled(KB);
    IntStream.range(100, 200).forEach(number -> arrived(budget, number).handled(100 * KB));

    assertThat(ended).contains(1, 100).doesNotContain(0);
  }

  @Test
  void unreadShortResponsesAreEndedExceptForTheNewest() {
    MemoryBudget smallest = new MemoryBudget(16 << 20);
    IntStream.range(0, 1000).forEach(number -> arrived(smallest, number).handled(KB));

    assertThatThrownBy(() -> arrived(smallest, -1).add(6000 * KB))
        .isInstanceOf(RateLimitedException.class);

    assertThat(ended)
        .isEqualTo(IntStream.range(0, 1000 - MemoryBudget.MAX_SPARED).boxed().toList());
  }

  @Test
  void shortAnswerFindsRoomAfterAnotherHasExceededTheShare() {
    HeldBytes answer = new HeldBytes(holding(client(1, false), 260), Integer.MAX_VALUE);
    client(1, false).handled(HeldBytes.PIECE);

    answer.append(new byte[KB], 0, KB);

    assertThat(answer.refusal()).isEmpty();
  }

  @Test
  void requestThatNeverFitsEndsNoOther() {
    everybody(1);
    Reservation huge = everybody(2);

    assertRefusedAs(TOO_LARGE, () -> huge.add(300 * KB));
    assertThat(ended).isEmpty();
  }

  @Test
  void appAtASharedAddressHasItsOwnShareOnlyOnceItIsKnown() {
    Reservation app = everybody(1);
    app.ofApp(AppId.of(1));
    app.add(200 * KB);
    holding(everybody(2), 300);

    app.add(60 * KB);
    app.handled(200 * KB);
    everybody(3);
    assertThat(ended).containsExactly(2);
    app.close();
    assertThat(budget.taken()).isEqualTo(ITSELF);
  }

  @Test
  void knownCallerAtASharedAddressGivesWayToNoStranger() {
    Reservation known = everybody(1);
    known.ofKnown(Members.wallet(1));
    holding(everybody(2), 290);

    holding(known, 250);
    everybody(3);
    assertThat(ended).containsExactly(2);
    known.ofApp(AppId.of(1));
    Reservation next = everybody(4);
    next.ofKnown(Members.wallet(1));
    assertThatThrownBy(() -> next.add(50 * KB)).isInstanceOf(RateLimitedException.class);
  }

  @Test
  void requestsThatComeAtOnceToASharedAddressAllFindRoom() {
    assertThatCode(() -> IntStream.range(0, 20_000).parallel().forEach(this::everybody))
        .doesNotThrowAnyException();

    assertThat(ended).isNotEmpty().doesNotHaveDuplicates();
  }

  @Test
  void numberOfRequestsAtASharedAddressIsNotLimited() {
    for (int i = 0; i < 1000; i++) {
      large.begin(false).ofSharedAddress(EVERYBODY, () -> {});
    }

    assertThat(large.taken()).isEqualTo(1000L * ITSELF);
  }

  @Test
  void handledRequestKeepsItsAnswerAndMakesRoomForTheNextOfItsApp() {
    for (int i = 0; i < 100; i++) {
      Reservation request = ofApp(client(large, 1, false), 1);
      request.add(50 * KB);
      request.handled(KB);
    }

    assertThat(large.taken()).isEqualTo(100L * (ITSELF + KB));
  }

  @Test
  void answersThatAreNotReadCountForTheirApp() {
    holding(app(1, 1), 200).handled(200 * KB);

    assertThatThrownBy(() -> holding(app(1, 2), 100)).isInstanceOf(RateLimitedException.class);
  }

  @Test
  void allIsGivenBackOnceHoweverOftenItIsClosed() {
    Reservation answered = holding(app(1, 1), 200);
    Reservation brokenOff = holding(app(1, 2), 100);
    answered.handled(KB);
    answered.close();
    answered.close();

    assertThat(budget.taken()).isEqualTo(100 * KB);
    brokenOff.close();
    assertThat(budget.taken()).isZero();
    assertThat(budget.owners()).isZero();
  }

  @Test
  void whatHasEndedGetsNoMore() {
    Reservation closed = client(1, true);
    closed.close();

    assertThatThrownBy(() -> closed.add(1)).isInstanceOf(BusyException.class);
    assertThatThrownBy(() -> closed.ofApp(AppId.of(1))).isInstanceOf(BusyException.class);
    assertThatThrownBy(() -> closed.ofMember(Members.wallet(1))).isInstanceOf(BusyException.class);
    closed.handled(1);
    assertThat(budget.taken()).isZero();
    assertThat(budget.owners()).isZero();
  }

  @Test
  void refusedReservationTakesNothing() {
    Reservation request = client(1, false);
    assertRefusedAs(TOO_LARGE, () -> request.add(300 * KB));

    assertThat(budget.taken()).isEqualTo(ITSELF);
  }

  @Test
  void bytesAreHeldOnlyAsFarAsTheyWereReserved() {
    HeldBytes bytes = new HeldBytes(client(1, false), Integer.MAX_VALUE);

    bytes.append(new byte[301 * KB], 0, 301 * KB);

    assertThat(bytes.refusal()).isPresent();
    assertThat(bytes.length()).isLessThan(300 * KB);
    assertThat(budget.taken()).isBetween((long) bytes.length(), 300L * KB);
  }

  @Test
  void shortAnswerFindsRoomHoweverMuchOthersHold() {
    HeldBytes answer = new HeldBytes(client(1, false), Integer.MAX_VALUE);
    holding(member(1, 2), 600);
    holding(member(2, 3), 160);

    answer.append(new byte[8 * KB], 0, 8 * KB);

    assertThat(answer.refusal()).isEmpty();
    assertThat(answer.length()).isEqualTo(8 * KB);
  }

  @Test
  void bytesAreKeptUpToTheLimitAndInTheirOrder() {
    HeldBytes bytes = new HeldBytes(client(1, false), 50 * KB);
    byte[] sent = new byte[60 * KB];
    for (int i = 0; i < sent.length; i++) {
      sent[i] = (byte) (i % 251);
    }
    for (int from = 0; from < sent.length; from += 3 * KB) {
      bytes.append(sent, from, 3 * KB);
    }

    byte[] read = new byte[50 * KB];
    int at = 0;
    for (int now = 0; now >= 0; now = bytes.read(at, read, at, Math.min(7 * KB, 50 * KB - at))) {
      at += now;
    }

    assertThat(bytes.refusal()).isEmpty();
    assertThat(bytes.length()).isEqualTo(50 * KB);
    assertThat(at).isEqualTo(50 * KB);
    assertThat(read).isEqualTo(Arrays.copyOf(sent, 50 * KB));
  }

  private static void assertLimit(
      int most, IntFunction<Reservation> opening, Class<? extends KmsException> refusal) {
    List<Reservation> open = new ArrayList<>();
    for (int i = 0; i < most; i++) {
      open.add(opening.apply(i));
    }
    assertThatThrownBy(() -> opening.apply(most)).isInstanceOf(refusal);
    open.remove(0).close();
    open.add(opening.apply(most + 1));
    open.forEach(Reservation::close);
  }

  /** {@code request}, with {@code kilobytes} in all. */
  private static Reservation holding(Reservation request, int kilobytes) {
    request.add((long) kilobytes * KB - ITSELF);
    return request;
  }

  private Reservation app(int number, int client) {
    return ofApp(client(client, false), number);
  }

  private static Reservation ofApp(Reservation request, int number) {
    request.ofApp(AppId.of(number));
    return request;
  }

  /**
   * A request at a shared address, which is closed and noted in {@link #ended} when it is ended.
   */
  private Reservation everybody(int number) {
    Reservation request = arrived(budget, number);
    request.waitForClient();
    return request;
  }

  /** Like {@link #everybody}, for a request that has arrived completely. */
  private Reservation arrived(MemoryBudget budget, int number) {
    Reservation request = budget.begin(false);
    request.ofSharedAddress(
        EVERYBODY,
        () -> {
          ended.add(number);
          request.close();
        });
    return request;
  }

  private Reservation member(int number, int client) {
    return ofMember(client(client, true), number);
  }

  private static Reservation ofMember(Reservation request, int number) {
    request.ofMember(Members.wallet(number));
    return request;
  }

  private Reservation client(int number, boolean ofMembers) {
    return client(budget, number, ofMembers);
  }

  private static Reservation client(MemoryBudget budget, int number, boolean ofMembers) {
    Reservation request = budget.begin(ofMembers);
    request.ofClient(AddressBlock.parse("192.0.2." + number + "/32"));
    return request;
  }
}
