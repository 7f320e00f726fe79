/// Configures a client, registration and load balancing in a Spring Boot application.
@NullMarked
package org.consulkv.spring;

import org.jspecify.annotations.NullMarked;
