package dev.keelson.spring.boot;

/** Reports whether this instance is listed, without depending on Spring Cloud or the actuator. */
interface RegistrationHealth {
  HealthProbe health();
}
