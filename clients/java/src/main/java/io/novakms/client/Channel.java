package io.novakms.client;

import io.novakms.client.Requests.Request;

/**
 * An open channel to one node.
 *
 * @param ticket lets the node recover the channel's key
 * @param processId changes when the node restarts, which ends its channels
 * @param renewal when the client replaces the channel, which is shortly before it ends
 */
record Channel(ChannelCipher cipher, String ticket, String processId, Deadline renewal) {
  /** Returns whether the protocol has a form for {@code request} in a channel. */
  static boolean carries(Request request) {
    return request.method().equals("GET")
        ? request.route().matches(Requests.DATA + "([/?].*)?")
        : request.route().matches("/kms/[^?]*") && request.body().isPresent();
  }
}
