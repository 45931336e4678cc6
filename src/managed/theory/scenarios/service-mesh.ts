/**
 * Theory scenario: a mesh proxy authenticates and authorises callers, splits traffic and renews certificates.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults; `breaks` removes one assumption.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'service-mesh',
  number: 31,
  chapter: 'applications',
  seed: 1,
  picture: 'mesh',
  takesSeconds: 0.1,
  title: t`Service mesh`,
  formula: 'served(a → b) ⇒ authenticated(a) ∧ allowed(a, b)',
  explanation: [
    t`A service mesh puts a proxy beside each service. The services speak plain TCP to their own proxy; the proxies authenticate each other with mutual TLS, so each knows the identity at the other end, whatever its address.`,
    t`Policy then needs no change to the services. The proxy of the callee enforces who may call, and splits the traffic between versions. Authentication alone keeps out strangers, but no service of the mesh: that takes a rule.`,
    t`Certificates expire, and a new one takes time to reach the proxies, so their lifetimes must overlap. This run is a model with Quorate’s own rules and certificates of 25 seconds. In Quorate, the proxies are HAProxy, and certificates last 30 days.`,
  ],
  source:
    'Chandramouli and Butcher, Building Secure Microservices-based Applications Using Service-Mesh Architecture, 2020',
  guess: {
    question: t`A rule denies calls from blog to web. Blog has a valid certificate of the mesh. How many of its requests does web see?`,
    options: [t`All, and it answers with an error`, t`The first of each connection`, t.context('theory')`None`],
    answer: 2,
  },
  assumptions: [
    { kind: 'switch', id: 'rule', value: true, label: t`A rule denies blog` },
    {
      kind: 'switch',
      id: 'mutual',
      value: true,
      label: t`Callers show a certificate`,
      hint: t`If off: the proxy believes the name that a caller claims.`,
    },
    {
      kind: 'switch',
      id: 'early',
      value: true,
      label: t`Certificates are renewed early`,
      hint: t`If off: when they expire.`,
    },
    { kind: 'slider', id: 'share', value: 20, min: 0, max: 50, step: 5, label: t`Percent for version 2` },
  ],
  runs: {
    kind: 'mesh',
    title: t`A minute of calls to web`,
    setup: {
      rule: { $: 'rule', on: 'deny', off: 'none' },
      trusts: { $: 'mutual', on: 'certificate', off: 'claim' },
      renews: { $: 'early', on: 'early', off: 'at-expiry' },
      percent: { $: 'share' },
    },
  },
  holds: {
    says: t`Only shop reaches web, its traffic is split as asked, and no request fails while certificates are renewed.`,
  },
  breaks: {
    without: 'rule',
    settings: { rule: false },
    runsMax: 1,
    says: t`Without the rule, a valid certificate is enough: web serves blog.`,
  },
} satisfies Scenario
