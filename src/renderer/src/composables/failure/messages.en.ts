/** Generic failure messages by code. Other languages show them if the console's own has no translation. */
export default {
  failures: {
    'invalid-input': { text: 'The input is invalid.', hint: 'Check the values and try again.' },
    cancelled: { text: 'The operation was cancelled or timed out.', hint: 'Try again if needed.' },
    internal: {
      text: 'An internal error occurred in the console.',
      hint: 'Try again. If it fails again, check the log in the data directory.',
    },
    'not-found': { text: 'The item does not exist or was removed.', hint: 'Choose again from the current list.' },
    disconnected: {
      text: 'The connection to the console service was lost.',
      hint: 'The request may or may not have taken effect. Check the result before you retry.',
    },
    forbidden: { text: 'You do not have permission to do this.', hint: 'Ask an administrator of this console.' },
    vetoed: {
      text: 'A function has vetoed this change.',
      hint: 'See the function’s latest run on the Functions page for the reason.',
    },
    'approval-needed': {
      text: 'This change needs another person’s approval.',
      hint: 'Ask another person to approve the change in the cluster’s Operations tab, then repeat it.',
    },
    'site-not-connected': {
      text: 'This cluster’s site is not connected.',
      hint: 'Check the site’s state under Settings.',
    },
    'not-approved': {
      text: 'The host or its commands were not approved.',
      hint: 'Allow the commands in the system dialog.',
    },
    'not-supported': { text: 'Quorate cannot do this for this engine.', hint: 'Use the engine’s own tools.' },
    'too-large': {
      text: 'The content is too large, or too many requests are in progress.',
      hint: 'Reduce the size, or try again shortly.',
    },

    declared: {
      text: 'This item is declared in the configuration file.',
      hint: 'Change that file, then reload the server (SIGHUP).',
    },
    stale: { text: 'The item has changed since it was read.', hint: 'Reload the item, and repeat the change.' },
    'secrets-would-move': {
      text: 'The address has changed, so a stored secret would be sent to the new address.',
      hint: 'Enter the secret again, or confirm that you want to keep it.',
    },
    'name-taken': { text: 'A cluster with this name already exists.', hint: 'Choose another name.' },
    'no-canary': {
      text: 'This type of cluster does not support canary writes.',
      hint: 'The summary is based on what the engine reports.',
    },
    'canary-failed': {
      text: 'The canary cannot write.',
      hint: 'Check the canary’s credentials and privileges, and that its table exists.',
    },
    'circular-dependency': {
      text: 'A cluster cannot depend on itself, directly or through others.',
      hint: 'Choose another cluster.',
    },
    'name-needed': { text: 'Several clusters have members on this host.', hint: 'Specify the cluster by name.' },
    'needs-consent': { text: 'The command was not allowed.', hint: 'Add the command in a terminal.' },
    'not-delivered': { text: 'The message was not delivered.', hint: 'Check the receiver, then test it again.' },
    'too-few-hosts': {
      text: 'The cluster cannot be adopted because too few of its hosts are reachable.',
      hint: 'A majority of the cluster’s hosts must be reachable. Check the unreachable hosts and try again.',
    },
    'name-mismatch': { text: 'The name does not match the cluster name.', hint: 'Enter the full name of the cluster.' },
    'group-needed': { text: 'The cluster has several groups.', hint: 'Specify one of the groups.' },
    'no-ttl': { text: 'The instance does not accept heartbeats.', hint: 'Register the instance again with a TTL.' },
    'publisher-failed': {
      text: 'The names cannot be published at that address.',
      hint: 'Check the address. Nothing was changed.',
    },
    'too-many': { text: 'The limit has been reached.', hint: 'First remove items that you no longer need.' },

    unreachable: {
      text: 'The endpoint is unreachable.',
      hint: 'Check the address, the port, firewalls, and that the member is running.',
    },
    'tls-failed': {
      text: 'The TLS connection failed.',
      hint: 'Check that this port uses TLS, and that both sides support a common TLS version.',
    },
    'certificate-rejected': {
      text: 'A certificate was rejected.',
      hint: 'Check the CA, and the certificate’s validity period and host name.',
    },
    'auth-failed': {
      text: 'Authentication failed.',
      hint: 'Enter a user and password, and check the privileges of that user.',
    },
    'no-rights': { text: 'The user lacks a required privilege.', hint: 'Grant the privilege, then try again.' },
    'too-old': { text: 'The engine version is too old.', hint: 'Upgrade the member.' },
    'bad-answer': {
      text: 'The response from the member could not be parsed.',
      hint: 'Check what is listening on that port, and read its log.',
    },
    'bad-kubeconfig': { text: 'The kubeconfig is not usable.', hint: 'Check the file and the name of the context.' },
    'plugin-failed': {
      text: 'The kubeconfig’s exec plug-in returned no credentials.',
      hint: 'Run kubectl with this context in a terminal, and log in there if it asks.',
    },
    'still-a-member': {
      text: 'This node is still a member of the cluster.',
      hint: 'Remove the member with the engine’s own tools first.',
    },
    'wrong-engine': {
      text: 'The server is a different or unsupported engine.',
      hint: 'Enter the client port of a supported engine.',
    },
    'bad-certificate': {
      text: 'The certificate or key is not usable.',
      hint: 'Provide a matching certificate and key as unencrypted PEM files, and check that the certificate has not expired.',
    },
    'different-clusters': {
      text: 'The endpoints belong to different clusters.',
      hint: 'Attach each cluster separately.',
    },
    'already-attached': {
      text: 'This cluster is already attached.',
      hint: 'Open the cluster from the list on the left.',
    },

    unavailable: {
      text: 'Could not read the history.',
      hint: 'See the notices at the top of the window for the cause.',
    },

    'not-a-sandbox': {
      text: 'This is not a managed cluster.',
      hint: 'This action is only available for clusters that Quorate runs.',
    },
    'not-running': { text: 'The cluster or its load is not running.', hint: 'Start the cluster or its load first.' },
    'start-failed': {
      text: 'A process could not be started.',
      hint: 'Check memory, process limits and directory permissions, and try again.',
    },
    'prometheus-unreachable': {
      text: 'Prometheus is unreachable.',
      hint: 'Check the URL, and that Prometheus is running.',
    },
    'prometheus-refused': {
      text: 'Prometheus rejected the credentials.',
      hint: 'Enter the token or password in the cluster’s Settings tab, under Older history.',
    },
    'prometheus-strange': {
      text: 'Prometheus returned an unexpected response.',
      hint: 'Check the URL and the label selector.',
    },
    'no-haproxy': { text: 'HAProxy is not installed.', hint: 'Install the haproxy package, 2.6 or newer.' },
    'host-unreachable': { text: 'The SSH host cannot be reached.', hint: 'Check the host on the Hosts page.' },
    'member-unreachable': {
      text: 'The proxy cannot reach a member.',
      hint: 'Run the proxy on a host that can reach all members.',
    },
    'proxy-failed': { text: 'HAProxy failed.', hint: 'Check HAProxy’s version, port and directory.' },
    'route-exists': { text: 'A route with this name already exists.', hint: 'Choose another name.' },
    standby: { text: 'This server is not the active one.', hint: 'Use the active server.' },
    'post-quantum-unavailable': {
      text: 'This runtime has no post-quantum key exchange.',
      hint: 'Run Quorate on a current Node.js 24, or leave the setting off.',
    },
    'port-in-use': {
      text: 'A required port is in use.',
      hint: 'Stop the process that is using the port, and try again.',
    },
    'no-space': { text: 'The disk is full.', hint: 'Free some space and try again.' },
    'wrong-folder': {
      text: 'The data directory does not belong to this node.',
      hint: 'Restore the correct directory, or delete and recreate the cluster.',
    },
    'wrong-state': {
      text: 'This action is not possible in the current state.',
      hint: 'The state may have just changed. Check it and try again.',
    },
    unsupported: { text: 'This action is not supported on this system.', hint: 'Cut the node’s links instead.' },
    'protocol-unsupported': {
      text: 'This protocol does not support the action.',
      hint: 'Create a cluster with another protocol.',
    },
    'group-refused': {
      text: 'The cluster members rejected the request.',
      hint: 'Another change may be in progress. Check the members and try again.',
    },
    'no-such-member': { text: 'This node is not a member of the cluster.', hint: 'Check the member list.' },
    'may-lose-writes': {
      text: 'Members that are down or rebuilding may hold the only copies of acknowledged writes.',
      hint: 'Restore those members first, or confirm that you accept losing these writes.',
    },
    'not-caught-up': {
      text: 'The node has not caught up and remains a learner.',
      hint: 'Promote the node to voter once it has caught up. If it replaces another member, remove that member afterwards.',
    },
    'unknown-outcome': {
      text: 'The operation started, but its outcome is unknown.',
      hint: 'Check the member status before you retry.',
    },
    'no-leader': { text: 'The cluster has no leader.', hint: 'Wait for an election, or restore the missing members.' },
    'still-quorate': {
      text: 'A majority of the cluster is still responding.',
      hint: 'Use a regular membership change.',
    },

    'bad-name': { text: 'The host name is invalid.', hint: 'Enter a user, host and port without special characters.' },
    'config-unreadable': { text: 'Could not read the SSH configuration.', hint: 'Fix the file named in the error.' },
    'ssh-failed': {
      text: 'The system’s ssh could not read its configuration.',
      hint: 'Try the same host with ssh in a terminal.',
    },
    'host-not-found': { text: 'Host not found.', hint: 'Check the spelling of HostName, and your DNS settings.' },
    'not-reached': {
      text: 'The host is unreachable.',
      hint: 'Check that the host is running, and that you are on the right network.',
    },
    'no-ssh': { text: 'No SSH server responded at this address.', hint: 'Check the port, and try again in a moment.' },
    'no-common-algorithm': {
      text: 'The SSH server offers no secure algorithm.',
      hint: 'Update the SSH server on that host.',
    },
    'host-unknown': {
      text: 'The host key is unknown.',
      hint: 'Verify the fingerprint with the host’s administrator, then connect once with ssh.',
    },
    'host-key-changed': {
      text: 'The host key has changed.',
      hint: 'The connection may be intercepted. Verify the new key with the host’s administrator, and only then remove the old line from known_hosts.',
    },
    'host-key-revoked': {
      text: 'The host key has been revoked.',
      hint: 'Do not connect. Contact the host’s administrator.',
    },
    'login-rejected': {
      text: 'SSH authentication failed.',
      hint: 'Check the user name, and that your key is authorized on the host.',
    },
    'needs-system-ssh': {
      text: 'This host requires the system ssh client, which is not available here.',
      hint: 'Install the OpenSSH client. On Windows, add a host entry that uses ProxyJump and a plain key.',
    },
    'commands-refused': {
      text: 'Connecting to this host runs local commands that have not been approved.',
      hint: 'Connect again, review the commands, and approve them if they are yours.',
    },
    'connection-lost': {
      text: 'The connection to the host was lost.',
      hint: 'Check the network, and verify which changes took effect before you retry.',
    },
    refused: {
      text: 'The host refused to open a channel.',
      hint: 'The host’s SSH server may not allow the channel: check AllowTcpForwarding and MaxSessions.',
    },
    'no-socket-files': {
      text: 'Connecting through another host requires Unix sockets, which cannot be created here.',
      hint: 'If you are on Windows, run “quorate serve” on Linux or macOS instead. Otherwise, free up space in the temporary directory.',
    },
    'no-node': { text: 'Node.js is not installed on the host.', hint: 'Install Node 20 or newer on the host.' },
    'node-too-old': {
      text: 'The Node.js version on the host is too old.',
      hint: 'Install Node 20 or newer on the host.',
    },
    'read-only': {
      text: 'The home directory on the host is not writable.',
      hint: 'Make the home directory writable for the SSH user.',
    },
    'agent-changed': {
      text: 'The Quorate agent on the host was modified, so it was not started.',
      hint: 'Find out who modified the agent, then remove it from the host and try again.',
    },

    'nothing-to-do': { text: 'Nothing to change.', hint: 'Choose other values.' },
    'needs-yes': {
      text: 'Injecting faults on remote hosts requires confirmation.',
      hint: 'Confirm the faults, or run the test without faults.',
    },
    'not-sharded': { text: 'This cluster was created without shards.', hint: 'Create a new cluster with shards.' },
    'no-table': { text: 'No member has reported the slot table.', hint: 'Start the cluster, then try again.' },
    'needs-agreement': {
      text: 'This requires a cluster that agrees on a single order of writes.',
      hint: 'Choose a weaker consistency level, or a cluster with a leader.',
    },
    'level-refused': {
      text: 'This cluster does not support that consistency level.',
      hint: 'Choose a weaker consistency level.',
    },
    'needs-stop': {
      text: 'This option can only be changed for all members together, while the cluster is stopped.',
      hint: 'Stop the cluster, change the option, and start the cluster again.',
    },
    'would-lose-quorum': {
      text: 'Taking a member down now would cause the cluster to lose quorum.',
      hint: 'Restore the unreachable members. If the cluster tolerates no failure, stop it, make the change, and start it again.',
    },

    'disk-failed': {
      text: 'A disk write failed, and the node shut down.',
      hint: 'Check the disk, then start the node.',
    },
    'log-corrupt': {
      text: 'The node’s log is corrupt, so the node cannot start.',
      hint: 'Rebuild the member from the others.',
    },
    'invariant-broken': {
      text: 'The node detected an inconsistent state and shut down.',
      hint: 'Preserve the node’s data directory and log for diagnosis.',
    },
    'bad-start': { text: 'The node cannot start with these settings.', hint: 'Check the node’s address and port.' },

    'backlog-full': {
      text: 'Too many events are queued for this function.',
      hint: 'Try again once the queued events have run, or raise the function’s concurrency.',
    },
    loop: { text: 'The function keeps triggering itself.', hint: 'Change the function’s triggers, or what it calls.' },

    'write-failed': { text: 'Could not write the file.', hint: 'Choose another directory, or free some space.' },
    'read-failed': {
      text: 'Could not read the file.',
      hint: 'Choose a UTF-8 text file that you have permission to read.',
    },

    other: { text: 'The operation failed.', hint: 'Try again in a moment.' },
  },
}
