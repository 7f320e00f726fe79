package org.consulkv.spring;

import org.consulkv.spring.portable.ConfigValueScenarios;

/// Runs the scenarios on Spring Boot 4.
class ConfigValueTest extends ConfigValueScenarios {}
