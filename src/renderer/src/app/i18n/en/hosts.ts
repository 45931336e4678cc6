/** Other machines, reached over SSH. */
export default {
  hosts: {
    more: '{n} more question waits | {n} more questions wait',
    states: {
      waiting: 'Waiting', connecting: 'Connecting', asking: 'Waits for your answer', entering: 'Logged in; starting Quorate there', ready: 'Ready', failed: 'Failed',
    },
    steps: { name: 'Name', connection: 'Connection', greeting: 'Greeting', 'key-exchange': 'Key exchange', 'host-key': 'Host key', login: 'Login', channel: 'Quorate there' },
    page: {
      title: 'Hosts', create: 'New cluster on hosts', filter: 'Filter hosts', nothingFits: 'No host fits the filter', all: 'Show all',
      none: 'No cluster runs on other hosts', noneHint: 'Quorate runs clusters on your hosts over SSH, and observes others through them.',
      reached: '{n} of {all} hosts answers. | {n} of {all} hosts answer.', away: 'Not reached: {names}.',
      columns: { host: 'Host', state: 'State', way: 'Way there', runs: 'Runs', cpu: 'CPU', memory: 'Memory', disk: 'Disk', network: 'Network', clock: 'Clock, ms' },
      states: { reached: 'Connected', connecting: 'Connecting', asking: 'Waits for your answer', silent: 'No answer for {span}', failed: 'Not reached', idle: 'Not connected' },
      zone: 'Zone', zoneOf: 'Zone of {host}', zoneHint: 'rack b', zoneNotKept: 'The zone was not saved', noZone: 'No zone', count: '{n} host | {n} hosts', stops: 'Losing this zone stops writes of {names}', spare: 'Every cluster can lose this zone',
      load: 'Load {load} on {cores} cores, over a minute', transport: 'Connection made by {transport}',
      charts: {
        title: 'History of {name}', none: 'Nothing was recorded in this time.', use: 'In use', network: 'Network', 'host-cpu-share': 'CPU', 'host-memory-share': 'Memory', 'host-disk-share': 'Disk',
        'host-received-per-second': 'Received', 'host-sent-per-second': 'Sent', 'host-load': 'Load average', 'host-clock-ms': 'Clock offset, ahead or behind',
      },
      cpuTrend: 'CPU over the last {span}',
      direct: 'direct', observed: 'observed through it', network: '{received} in, {sent} out', space: '{used} of {total}',
      clock: { ahead: 'Its clock is {span} ahead of this one, give or take {unsure}.', behind: 'Its clock is {span} behind this one, give or take {unsure}.', same: 'Its clock shows the same time as this one, give or take {unsure}.' },
      present: 'This table shows the present. Open a host to see its charts at the chosen moment.',
      note: 'Read every 5 s over SSH, without an agent. Disk: the one with the home folder.',
      keys: { changed: 'The key has changed. No login was tried.', shown: 'Shown now', known: 'Known', where: 'Known from' },
      why: 'Why?', todo: 'What to do:', untried: 'Not tried', retry: 'Try again', connect: 'Connect', copy: 'Copy the steps', notTried: 'The host was not tried',
    },
    newKey: {
      title: 'Is this really {host}?',
      text: 'This computer has not met {host} before. Compare its fingerprint with one that did not come over this connection: from its own screen, your provider’s console, or the person who set it up.',
      type: '{type}, SHA256 fingerprint', given: 'The fingerprint you were given', givenHint: 'If you have it at hand, paste it to compare.',
      compared: { same: 'The same, all 43 characters.', part: 'The same so far, but not whole.', different: 'Another fingerprint. Do not connect; ask who runs the host.', other: 'This is not a SHA256 fingerprint.' },
      host: 'Host', at: '{address}, port {port}, as user {user}', way: 'Way there', read: 'To read it there', file: 'Goes into', refuse: 'Do not connect', trust: 'Trust this key and connect',
    },
    secret: {
      password: { title: 'Password for {host}', label: 'Password', hint: 'Kept in memory until Quorate is closed.', wrong: 'The host did not accept this password.' },
      passphrase: { title: 'Passphrase of a key for {host}', label: 'Passphrase', hint: 'Kept in memory until Quorate is closed.', wrong: 'This passphrase does not open the key.' },
      answer: { title: '{host} asks you', label: 'Your answer', hint: 'The question is in the words of the host. The answer goes to the host and is not kept.', wrong: 'The host did not accept this answer.' },
      keep: 'Remember it in the secret store of this system', kept: 'Kept there until it is not accepted.', refuse: 'Do not log in', go: 'Log in',
    },
    commands: {
      title: 'Run commands on this computer?', text: 'To reach {host}, your SSH configuration runs programs here, with all your rights. ssh runs them without a question; Quorate asks once for each.',
      where: '{option} in {file}, line {line}', refuse: 'Do not run', run: 'Run, from now on',
    },
    touch: { title: 'Touch your security key', text: '{host} waits for it.', hide: 'Hide' },
    newNode: { host: 'Host of the new node', add: 'As ssh knows it. Empty: the host with the fewest members.', replace: 'As ssh knows it. Empty: the host of the member that goes.' },
    takeUp: {
      title: 'Take up a cluster', text: 'A cluster that another Quorate console started on your hosts, even if that console is lost. Its members keep running.',
      hostHint: 'Any host of the cluster, as ssh knows it. More than half of its hosts have to let you in.', name: 'Name of the cluster', nameHint: 'Needed only if the host runs several.',
      go: 'Take up', done: '{name} was taken up', failed: 'The cluster was not taken up',
    },
    form: {
      where: 'Runs on', here: 'This computer', there: 'Other hosts',
      title: 'Start a cluster on your hosts', text: 'Over SSH, into one folder of your home there, without root. It goes on when Quorate is closed.',
      defaultName: 'Cluster', hosts: 'Hosts', add: 'Add', hint: 'As ssh knows them; several are separated by commas.', missing: 'At least one host is needed.', known: 'From your SSH configuration', others: '{n} more; type to find it | {n} more; type to find them',
      columns: { host: 'Host', members: 'Runs', address: 'Address among the hosts', state: 'State' }, addressOf: 'Address of {host} among the hosts', sameAddress: 'as for SSH', remove: 'Remove {host}', nothing: 'nothing',
      crowded: 'Losing {host} stops writes: it runs {n} of {nodes} voters.',
      port: 'Port on each host', portHint: 'Further members on a host get the following ports.', anyPort: 'any free', portWrong: 'A port is a number from {min} to {max}.',
      config: 'Another SSH configuration', path: 'Path of the file', configHint: 'As ssh -F takes it. The cluster remembers it.',
      start: 'Start a {n}-node cluster there', starting: 'Setting up the hosts', startingHint: 'A host that is new to Quorate gets less than 1 MB, or about 50 MB if it has no Node. You may leave this page.', failed: 'The cluster was not created',
    },
  },
}
