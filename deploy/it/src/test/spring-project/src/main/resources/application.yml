quorate.endpoints: ENDPOINTS
spring.config.import: quorate:config/shop/
