/** Keeps this library from changing an app's JSON on WildFly. Only the server calls it. */
package io.novakms.client.wildfly;
