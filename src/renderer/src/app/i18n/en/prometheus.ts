export default {
  metrics: {
    title: 'Metrics for Prometheus', open: 'Open a port for metrics', openHint: 'Prometheus can then scrape the state of all clusters. Its token can only read.',
    openHintServed: 'The port of this page has the metrics already. Another port can stay the same at each start, or serve other machines.',
    port: 'Port', host: 'Reachable from', thisMachine: 'This machine', allNetworks: 'All networks', hostHint: 'The port has no TLS. Whoever sees the network can read the token and the metrics.',
    failed: 'The port for metrics is not open', copy: 'Copy with the token', renew: 'Renew the token', renewTitle: 'Renew the token for metrics?',
    renewText: 'The old token stops working at once. Prometheus needs the new one.',
  },
  prometheus: {
    menu: 'History from Prometheus…', title: 'History of {name} from Prometheus',
    text: 'If a Prometheus scrapes the members, charts show its data where Quorate has recorded nothing.',
    url: 'Address of Prometheus', urlRule: 'Give an http or https address, without a password or a query.', through: 'Reach it through {host}',
    ca: 'Certificate authority', caHint: 'The path of a PEM file. If empty, the authorities of the system hold.',
    selector: 'Label selector', selectorHint: 'It is needed only if members of other clusters have the same names.', selectorRule: 'Write label="value", with commas between several.',
    user: 'User', userHint: 'Leave it empty for a bearer token, or for no login.', token: 'Token', password: 'Password',
    secret: { kept: 'It goes to the secret store of the system.', memory: 'It is held in memory until Quorate ends.', held: 'Leave it empty to keep the present one.', missing: 'It was not kept. Enter it again.' },
    check: 'Check', save: 'Save', remove: 'Stop using it',
    found: 'Found as {instances}, since {since}. Figures: {count}.', notFound: 'Prometheus has nothing of this member. Check its targets and the selector.',
    ambiguous: 'Several targets claim to be this member: {instances}. Add a selector that picks one.',
    shaded: 'Shaded: data of Prometheus at {server}', failed: 'Data of Prometheus is missing.',
  },
}
