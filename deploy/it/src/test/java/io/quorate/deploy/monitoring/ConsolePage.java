package io.quorate.deploy.monitoring;

import io.quorate.deploy.harness.KvdNode;

/** What people do and see on the console, in a browser. Selectors are those of CSS. */
record ConsolePage(Chromium browser) {

    static String url(KvdNode node) {
        return "http://" + node.httpAddress() + "/console";
    }

    /** A text as a literal of JavaScript. */
    static String quoted(String text) {
        return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
    }

    /** An expression for the text of the first element that a selector finds. */
    static String textOf(String selector) {
        return "document.querySelector(%s).textContent".formatted(quoted(selector));
    }

    static String countOf(String selector) {
        return "document.querySelectorAll(%s).length".formatted(quoted(selector));
    }

    String text(String selector) {
        return browser.evaluate(textOf(selector));
    }

    int count(String selector) {
        return Integer.parseInt(browser.evaluate(countOf(selector)));
    }

    void awaitText(String selector, String text) {
        browser.await(textOf(selector) + " === " + quoted(text));
    }

    void awaitPart(String selector, String part) {
        browser.await(textOf(selector) + ".includes(" + quoted(part) + ")");
    }

    void awaitCount(String selector, int count) {
        browser.await(countOf(selector) + " === " + count);
    }

    /** Goes to an address within the console, such as {@code #/keys}, without loading it again. */
    void open(String address) {
        browser.evaluate("location.hash = " + quoted(address));
    }

    void awaitAddress(String address) {
        browser.await("location.hash === " + quoted(address));
    }

    void back() {
        browser.evaluate("history.back()");
    }

    /** Clicks the link or button with a name within an element, once it is there. */
    void click(String within, String name) {
        String all = quoted(within + " :is(a, button)");
        browser.await(
                "([...document.querySelectorAll(%s)].find(one =>".formatted(all)
                        + " [one.textContent, one.dataset.name].includes(%s)).click(), true)"
                                .formatted(quoted(name)));
    }

    /** Chooses a keyspace on the page of keys, and waits until the page shows it. */
    void choose(String keyspace) {
        click("#keyspaces", keyspace);
        awaitText("#title", "Keys / " + keyspace);
    }

    /** Submits the search form. The view is keys, leases or locks. */
    void search(String view, String prefix) {
        browser.evaluate(
                "(form => { form.view.value = %s; form.prefix.value = %s; form.requestSubmit() })"
                                .formatted(quoted(view), quoted(prefix))
                        + "(document.getElementById('search'))");
    }

    void create(String key, String value) {
        browser.evaluate("document.getElementById('new').click()");
        browser.evaluate("document.getElementById('new-key').value = " + quoted(key));
        browser.evaluate("document.getElementById('new-value').value = " + quoted(value));
        browser.evaluate("document.getElementById('new-form').requestSubmit()");
    }
}
