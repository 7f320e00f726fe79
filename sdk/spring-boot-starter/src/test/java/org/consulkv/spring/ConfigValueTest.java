package org.consulkv.spring;

import org.consulkv.spring.portable.ConfigValueScenarios;
import org.consulkv.testkit.tier.ProcessTier;

/// Runs the scenarios on Spring Boot 4.
@ProcessTier
class ConfigValueTest extends ConfigValueScenarios {}
