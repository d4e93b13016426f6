/** HTTP on the client port: routing, CORS, WebSockets, health and version. */
@NullMarked
package dev.keelson.server.api.http;

import org.jspecify.annotations.NullMarked;
