package io.novakms.http.guard;

import io.novakms.auth.ChannelRoute;
import io.novakms.model.KmsException;
import java.util.Optional;

/**
 * The {@linkplain Form forms} of request that a route accepts. The form decides which text the
 * caller must have signed, so a proof for one form is worthless in every other.
 */
enum AcceptedForms {
  /** No body, and a response in an envelope. */
  WITHOUT_BODY,

  /** Envelopes only. */
  ENVELOPE,

  /** A channel if the request has a ticket, and otherwise envelopes. */
  ENVELOPE_OR_CHANNEL,

  /** A channel only. */
  CHANNEL,

  /** The envelope that opens a channel. */
  OPENING;

  /**
   * Returns the route that the proof must cover; empty if the request neither opens nor uses a
   * channel.
   *
   * @throws KmsException UNAUTHORIZED if the query lacks what this form requires
   */
  Optional<ChannelRoute> channelRoute(InboundRequest request) {
    return switch (this) {
      case WITHOUT_BODY, ENVELOPE -> Optional.empty();
      case ENVELOPE_OR_CHANNEL -> route(request, true);
      case CHANNEL -> required(route(request, true), "digest=<hex>&channel=<ticket>");
      case OPENING -> required(route(request, false), "digest=<hex>");
    };
  }

  private static Optional<ChannelRoute> route(InboundRequest request, boolean hasTicket) {
    return request.channelRoute().filter(route -> route.ticket().isPresent() == hasTicket);
  }

  private static Optional<ChannelRoute> required(Optional<ChannelRoute> route, String query) {
    if (route.isEmpty()) {
      throw KmsException.unauthorized(
          "the query of this route must be exactly ?"
              + query
              + " (protocol, section 22). Check that no proxy changes it");
    }
    return route;
  }
}
