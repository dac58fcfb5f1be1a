package dev.huck.bench.http;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** An application with a node, and with the controller that a user would write. It takes the same requests as the node's own API. */
@SpringBootApplication(proxyBeanMethods = false)
@RestController
record OrdersApplication(Orders orders) {
    record Put(String key, Orders.Order order) {}

    @PostMapping("/call/put")
    long put(@RequestBody Put call) {
        return orders.put(call.key(), call.order());
    }

    @GetMapping("/call/find")
    Orders.Order find(@RequestParam("key") String key) {
        return orders.find(key);
    }

    public static void main(String[] arguments) {
        SpringApplication.run(OrdersApplication.class, arguments);
    }
}
