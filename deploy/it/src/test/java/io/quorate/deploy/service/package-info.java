/** Tests the files that run a node as a service, under Kubernetes and systemd. */
package io.quorate.deploy.service;
