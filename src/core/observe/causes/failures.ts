/** How a member's process ended, or why it did not start. */
import { t } from '../../base'
import { STEPS } from '../steps'
import type { Cause } from './cause'
import { REPAIRS } from './steps'

export const FAILURES = [
  {
    kind: 'stopped',
    ending: 'plain',
    text: t`{names} was stopped by a shutdown request. | {names} were stopped by a shutdown request.`,
    variants: { on: { text: t`{program} on {hosts} was stopped by a shutdown request.` } },
    background: t`Find out who stopped the member, and why, before you start it.`,
  },
  {
    kind: 'killed',
    ending: 'plain',
    text: t`A process on {names} was killed.`,
    repair: REPAIRS.findKiller,
    variants: {
      silently: { text: t`{names} exited abruptly and logged no reason, which is typical of a killed process.` },
      on: { text: t`{program} on {hosts} was killed.` },
      signal: { text: t`{program} on {hosts} was killed ({signal}).` },
      child: { text: t`A {program} process on {hosts} was killed ({signal}).`, step: STEPS.checkStatement },
      'silently.on': { text: t`{program} on {hosts} exited abruptly and was probably killed.` },
    },
  },
  {
    kind: 'crashed',
    ending: 'plain',
    text: t`{names} crashed.`,
    repair: REPAIRS.examineCrash,
    variants: {
      on: { text: t`{program} on {hosts} crashed.` },
      signal: { text: t`{program} on {hosts} crashed ({signal}).` },
    },
  },
  {
    kind: 'exited',
    ending: 'plain',
    text: t`{names} exited.`,
    variants: {
      abruptly: { text: t`{names} ended abruptly; the log does not show why.` },
      unseen: { text: t`{names} started again; the log does not show how it stopped.` },
    },
  },
  {
    kind: 'out-of-memory',
    ending: 'imposed',
    text: t`The kernel killed a process on {names} for lack of memory.`,
    variants: {
      on: { text: t`{program} on {hosts} was killed for lack of memory.` },
      heap: { text: t`{names} ran out of heap memory.` },
    },
    step: STEPS.freeMemory,
    background: t`The process may be killed again unless it gets more memory or is configured to use less.`,
  },
  {
    kind: 'watchdog',
    ending: 'imposed',
    text: t`{names} hung, and systemd’s watchdog terminated it.`,
    step: STEPS.readLog,
  },
  {
    kind: 'start-timeout',
    ending: 'imposed',
    prevents: 'start',
    text: t`{names} took too long to start, and systemd terminated it.`,
    step: STEPS.raiseStartTimeout,
  },
  {
    kind: 'evicted',
    ending: 'imposed',
    text: t`Kubernetes evicted the pod running {names}.`,
    variants: {
      drained: {
        text: t`The pod running {names} was evicted on request, for example by a node drain.`,
        step: STEPS.schedulePod,
      },
    },
    step: STEPS.relieveNode,
  },
  { kind: 'deleted', ending: 'imposed', text: t`The pod running {names} was deleted.` },
  {
    kind: 'probe-failed',
    ending: 'imposed',
    text: t`The kubelet restarted {names} after a failed probe.`,
    step: STEPS.readLog,
  },
  {
    kind: 'recreated',
    ending: 'imposed',
    text: t`Recreated: {names}.`,
    variants: {
      compose: { text: t`Recreated by Compose: {names}.` },
      image: { text: t`Recreated from a different image: {names}.` },
    },
  },
  { kind: 'removed', ending: 'imposed', text: t`The container for {names} was removed.` },
  { kind: 'unhealthy', text: t`The container for {names} failed its health check.`, step: STEPS.readLog },
  { kind: 'crash-loop', text: t`{names} entered a crash loop, and restarted {count} times.` },
  {
    kind: 'bad-setting',
    prevents: 'start',
    text: t`{names} could not start because of an invalid setting in its configuration. | {names} could not start because of an invalid setting in their configuration.`,
    step: STEPS.correctSetting,
    background: t`The server cannot start until the setting is valid.`,
  },
  {
    kind: 'port-in-use',
    prevents: 'start',
    text: t`{names} could not start because its port is in use. | {names} could not start because their ports are in use.`,
    step: STEPS.freePort,
    background: t`The process using the port may be a healthy server. Stop it only if it is not needed; otherwise change the port.`,
  },
  { kind: 'missing-file', text: t`{names} could not find a file or directory.`, step: STEPS.restoreFile },
  { kind: 'address-unavailable', text: t`{names} could not bind to a local address.`, step: STEPS.correctSetting },
  { kind: 'dns-failure', text: t`{names} could not resolve a host name.`, step: STEPS.correctHostName },
  { kind: 'tls-failure', text: t`A TLS certificate or handshake was rejected on {names}.`, step: STEPS.correctTls },
] as const satisfies readonly Cause[]
