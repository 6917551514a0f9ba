/** {@code nova-kms secret}: sets an app's secrets with the wallet of one of its admins. */
package io.novakms.cli.secret;
