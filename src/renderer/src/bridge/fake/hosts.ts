/** Hosts of the fake console: two healthy ones behind a jump host, and one whose host key has changed. */
import type { HostConnectionTrace, UsedHost } from '#contract/hosts'
import { SSH_CONNECTION_STEPS, type SshConnectionStep } from '#contract/ssh-connection'

const GIB = 1024 ** 3
const passed = (step: SshConnectionStep['step']): SshConnectionStep<string> => ({
  step,
  ok: true,
  code: null,
  text: 'As expected.',
  hint: null,
})
const HOST_KEY_CHANGED: SshConnectionStep<string> = {
  step: 'host-key',
  ok: false,
  code: 'host-key-changed',
  text: 'db3 shows another key than before.',
  hint: 'Ask its owner.',
}

export const CONNECTION_TRACES: readonly HostConnectionTrace[] = [
  ...['bastion', 'db1', 'db2'].map((name) => ({ name, steps: SSH_CONNECTION_STEPS.map(passed) })),
  { name: 'db3', steps: [...SSH_CONNECTION_STEPS.slice(0, 3).map(passed), HOST_KEY_CHANGED] },
]

/** Returns the hosts, with the cluster's members assigned round-robin. */
export const hostsOf = (clusterId: string, nodeIds: readonly string[], nowMs: number): readonly UsedHost[] =>
  ['db1', 'db2', 'db3'].map((name, at) => ({
    name,
    user: 'ops',
    address: `10.0.0.${at + 1}`,
    port: 22,
    via: ['bastion'],
    runs: [{ clusterId, members: nodeIds.filter((_, i) => i % 3 === at) }],
    ...(name === 'db3'
      ? { transport: null, heardAtMs: null, figures: null }
      : {
          transport: 'ssh2',
          heardAtMs: nowMs,
          figures: {
            cpuShare: 0.2 + 0.1 * at,
            cores: 8,
            uptimeMs: 86_400_000,
            load: 1.4,
            memory: { usedBytes: 9 * GIB, totalBytes: 16 * GIB },
            disk: { usedBytes: (60 + 33 * at) * GIB, totalBytes: 100 * GIB },
            volumes: [
              {
                mount: '/data',
                paths: [],
                usedBytes: (60 + 33 * at) * GIB,
                totalBytes: 100 * GIB,
                inodes: null,
                latencyMs: 2,
              },
            ],
            receivedPerSecond: 240_000,
            sentPerSecond: 310_000,
            clock: { aheadMs: 38 * at, uncertaintyMs: 6 },
          },
        }),
  }))
