package com.example;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Any instance issues invoices, and one elected instance keeps a report of them up to date. */
@SpringBootApplication
public class InvoiceService {
  public static void main(String[] args) {
    SpringApplication.run(InvoiceService.class, args);
  }
}
