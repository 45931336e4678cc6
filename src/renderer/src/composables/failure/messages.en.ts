/** Generic failure messages by code. Other languages show them first, since the console's own are in English only. */
export default {
  failures: {
    'invalid-input': { text: 'What was entered is not valid.', hint: 'Check the values and try again.' },
    cancelled: {
      text: 'The operation was cancelled, or took longer than is allowed.',
      hint: 'Try again if you still want it.',
    },
    internal: {
      text: 'Something failed inside the console.',
      hint: 'Try again; if it fails again, see the log in the data folder.',
    },
    'not-found': { text: 'This does not exist, or was removed.', hint: 'Choose again from the current list.' },
    disconnected: {
      text: 'The connection to the console service was lost.',
      hint: 'Look at the outcome before trying again: it is not known whether the request took effect.',
    },
    'too-large': {
      text: 'The content is too large, or too many requests are under way.',
      hint: 'Make it smaller, or try again in a moment.',
    },

    'name-taken': { text: 'A cluster has this name already.', hint: 'Choose another name.' },
    'no-canary': {
      text: 'This kind of cluster has no canary.',
      hint: 'The summary rests on the signals of its engine.',
    },
    'canary-failed': {
      text: 'The canary cannot write.',
      hint: 'Check its login, its grant, and that its table exists.',
    },
    'circular-dependency': {
      text: 'A cluster cannot depend on itself, directly or through others.',
      hint: 'Choose another cluster.',
    },
    'name-needed': { text: 'Several clusters have members on this host.', hint: 'Name the one that is meant.' },
    'needs-consent': { text: 'The command was not allowed.', hint: 'Add it in a terminal.' },
    'not-delivered': { text: 'The message was not delivered.', hint: 'Check the receiver, then test it again.' },
    'too-few-hosts': {
      text: 'Too few of the hosts of this cluster were reached to take it up.',
      hint: 'More than half of them are needed. Look at the others, and try again.',
    },
    'name-mismatch': {
      text: 'The name given is not the name of the cluster.',
      hint: 'Enter the whole name of the cluster.',
    },
    'too-many': { text: 'The limit is reached.', hint: 'Remove what is no longer needed first.' },

    unreachable: {
      text: 'The endpoint cannot be reached.',
      hint: 'Check the address, the port, firewalls, and whether the member runs.',
    },
    'tls-failed': {
      text: 'The TLS connection failed.',
      hint: 'See whether this port speaks TLS, and which versions both sides take.',
    },
    'certificate-rejected': {
      text: 'A certificate was not accepted.',
      hint: 'Check the CA, the dates of the certificate, and the host name in it.',
    },
    'auth-failed': {
      text: 'The cluster did not let you in.',
      hint: 'Give a user and its password, and check what that user may do.',
    },
    'no-rights': { text: 'The user lacks a right.', hint: 'Grant it, then try again.' },
    'too-old': { text: 'The version of the engine is too old.', hint: 'Upgrade the member.' },
    'bad-answer': {
      text: 'The answer of the member cannot be read.',
      hint: 'Check what runs at that port, and read its log.',
    },
    'still-a-member': { text: 'It is still a member.', hint: 'Remove it with the tools of its engine first.' },
    'wrong-engine': {
      text: 'Another kind of server answers, or one that is not supported.',
      hint: 'Give the client port of a supported engine.',
    },
    'bad-certificate': {
      text: 'The certificate or the key cannot be used.',
      hint: 'Give PEM files that belong together, are not encrypted, and have not expired.',
    },
    'different-clusters': {
      text: 'The endpoints belong to different clusters.',
      hint: 'Attach each cluster separately.',
    },
    'already-attached': { text: 'This cluster is attached already.', hint: 'Open it from the list on the left.' },

    unavailable: { text: 'The history cannot be read.', hint: 'The notices at the top of the window tell why.' },

    'not-a-sandbox': {
      text: 'Quorate does not run this cluster.',
      hint: 'This works only on clusters that were created here.',
    },
    'not-running': { text: 'The cluster or its load is not running.', hint: 'Start it first.' },
    'start-failed': {
      text: 'A process could not be started.',
      hint: 'Check memory, processes and folder permissions, and try again.',
    },
    'prometheus-unreachable': {
      text: 'Prometheus cannot be reached.',
      hint: 'Check its address, and whether it runs.',
    },
    'prometheus-refused': {
      text: 'Prometheus needs another login.',
      hint: 'Enter the token or the password in the menu of the cluster.',
    },
    'prometheus-strange': {
      text: 'The answer of Prometheus cannot be used.',
      hint: 'Check the address and the label selector.',
    },
    'port-in-use': { text: 'A required port is in use.', hint: 'End the program that uses it, and try again.' },
    'no-space': { text: 'The disk is full.', hint: 'Free some space and try again.' },
    'wrong-folder': {
      text: 'The data folder does not belong to this node.',
      hint: 'Put the right folder back, or delete the cluster and create it again.',
    },
    'wrong-state': {
      text: 'This cannot be done in the current state.',
      hint: 'The state may just have changed; look at it and try again.',
    },
    unsupported: { text: 'This system cannot do that.', hint: 'Cut the links of the node instead.' },
    'protocol-unsupported': {
      text: 'This protocol does not support that.',
      hint: 'Create a cluster with another protocol.',
    },
    'group-refused': {
      text: 'The members of the cluster refused it.',
      hint: 'Another change may be under way; look at the members and try again.',
    },
    'no-such-member': { text: 'This node is not a member of the cluster.', hint: 'Look at who the members are.' },
    'may-lose-writes': {
      text: 'Members that are down or being filled may be the only holders of acknowledged writes.',
      hint: 'Bring them back first, or confirm that you give these writes up.',
    },
    'not-caught-up': {
      text: 'The node has not caught up. It stays a learner.',
      hint: 'Once it has caught up, make it a voter. If it was to replace another, remove that one then.',
    },
    'unknown-outcome': {
      text: 'The operation began, but its outcome is not known.',
      hint: 'Look at what the members say before you try again.',
    },
    'no-leader': { text: 'No member leads the cluster now.', hint: 'Wait for an election, or bring members back.' },
    'still-quorate': {
      text: 'A majority of the cluster still answers.',
      hint: 'Change its members in the ordinary way.',
    },

    'bad-name': {
      text: 'This is not the name of a host.',
      hint: 'Write a user, a host and a port without special characters.',
    },
    'config-unreadable': { text: 'The SSH configuration cannot be read.', hint: 'Correct the file that is named.' },
    'ssh-failed': {
      text: 'The system’s ssh could not read its configuration.',
      hint: 'Try the same host with ssh in a terminal.',
    },
    'host-not-found': {
      text: 'No such host was found.',
      hint: 'Check the spelling of HostName, and your name server.',
    },
    'not-reached': {
      text: 'The host was not reached.',
      hint: 'Check that it runs, and that you are in the right network.',
    },
    'no-ssh': { text: 'No SSH server answered there.', hint: 'Check the port, and try again in a moment.' },
    'no-common-algorithm': {
      text: 'The SSH server offers no algorithm that is safe to use.',
      hint: 'Update the SSH server on that host.',
    },
    'host-unknown': {
      text: 'The key of this host is not known.',
      hint: 'Compare it with what the owner of the host tells you, then connect once with ssh.',
    },
    'host-key-changed': {
      text: 'The host key has changed.',
      hint: 'Ask the owner of the host. Somebody may be listening in. Only if the new key is right, remove the old line from known_hosts.',
    },
    'host-key-revoked': {
      text: 'The key of this host was revoked.',
      hint: 'Do not connect. Ask the owner of the host.',
    },
    'login-rejected': {
      text: 'The host did not let you in.',
      hint: 'Check the user, and that your key is known there.',
    },
    'needs-system-ssh': {
      text: 'Only the program ssh can reach this host, and it cannot be used here.',
      hint: 'Install the client of OpenSSH. On Windows, add an entry for the host that uses ProxyJump and a plain key.',
    },
    'commands-refused': {
      text: 'The way to this host runs commands on this computer, which nobody has allowed.',
      hint: 'Connect again, read them, and allow them if they are yours.',
    },
    'connection-lost': {
      text: 'The connection to the host broke.',
      hint: 'Check the network, then look at what has happened before you try again.',
    },
    refused: {
      text: 'The host did not open a channel.',
      hint: 'Its SSH server may forbid it: look at AllowTcpForwarding and MaxSessions.',
    },
    'no-socket-files': {
      text: 'The way through another host needs socket files, and there can be none here.',
      hint: 'On Windows: run quorate serve on Linux or macOS. Elsewhere: make room in the folder for temporary files.',
    },
    'no-node': { text: 'There is no Node on the host.', hint: 'Install Node 20 or newer there.' },
    'node-too-old': { text: 'The Node on the host is too old.', hint: 'Install Node 20 or newer there.' },
    'read-only': { text: 'The home folder on the host cannot be written.', hint: 'Make it writable for its user.' },
    'agent-changed': {
      text: 'Quorate’s program on the host was changed. It was not started.',
      hint: 'Find out who changed it, then remove it there and try again.',
    },

    'nothing-to-do': { text: 'Nothing to change.', hint: 'Choose other values.' },
    'needs-yes': { text: 'Faults on other hosts need your consent.', hint: 'Agree to them, or probe without faults.' },
    'not-sharded': { text: 'This cluster was created without shards.', hint: 'Create a new cluster with shards.' },
    'no-table': { text: 'No member has told the table of slots.', hint: 'Start the cluster, then try again.' },
    'needs-agreement': {
      text: 'This needs members that agree on one order.',
      hint: 'Choose a weaker level, or a cluster with a leader.',
    },
    'level-refused': { text: 'This cluster cannot give that consistency level.', hint: 'Choose a weaker level.' },
    'needs-stop': {
      text: 'This option changes on all members at once, while the cluster is stopped.',
      hint: 'Stop the cluster, change it, and start it again.',
    },
    'would-lose-quorum': {
      text: 'The cluster cannot spare a member now.',
      hint: 'Bring back the members that do not answer; a cluster that tolerates no failure is stopped, changed, and started again.',
    },

    'disk-failed': {
      text: 'Writing to the disk failed; the node stopped itself.',
      hint: 'Check the disk, then start the node.',
    },
    'log-corrupt': {
      text: 'The log of the node is damaged; it cannot start.',
      hint: 'Refill the member from the others.',
    },
    'invariant-broken': {
      text: 'The node found its own state inconsistent and stopped itself.',
      hint: 'Keep its data folder and its log, so that the defect can be found.',
    },
    'bad-start': { text: 'The node cannot start with these settings.', hint: 'Check its address and port.' },

    'write-failed': { text: 'The file was not written.', hint: 'Choose another folder, or free some space.' },
    'read-failed': { text: 'The file was not read.', hint: 'Check that you may read it.' },

    other: { text: 'The operation failed.', hint: 'Try again in a moment.' },
  },
}
