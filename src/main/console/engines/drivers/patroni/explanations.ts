/** What the engine's fatal messages mean, and what to do about them. */
import { t } from '#core/base'
import type { Advice, LineRule } from '../../cause-table'

const by = 'Patroni'

export const EXPLAINED: readonly LineRule[] = [
  [
    'other-cluster',
    /system ID mismatch, node \S+ belongs to a different cluster/,
    {
      advice: t`The data of {name} is not that of the cluster under its scope in the store. Check the scope, and which side has the data that you need. Reinitialize {name} only if the cluster has it; use patronictl remove only if no member of that cluster runs.`,
    },
  ],
  ['id-in-use', /Can't start; there is already a node named/],
  [
    'bad-setting',
    /(patroni\.exceptions\.)?Patroni\w*Exception: .?Can not find suitable configuration of distributed/,
    {
      advice: t`Configure the store in the Patroni file of {name}, and install its Python client, as with patroni[etcd3].`,
    },
  ],
  [
    'unfit-host',
    /Configuration requires (a )?watchdog, but|(Demoting|Not promoting) self because watchdog could not/,
    {
      advice: t`Load the watchdog’s kernel module on {name}, and give Patroni’s user access to its device. Until then, {name} cannot lead.`,
    },
  ],
  ['secret-refused', /Etcd3 authentication failed/],
  [
    'store-lost',
    /Failed to get list of machines from \S+\/v2: .*(Bad response|404)/,
    {
      by,
      advice: t`The store does not serve etcd’s v2 API. Use the section etcd3 instead of etcd on {name}. The two keep separate keys, so change all members together.`,
    },
  ],
  ['store-lost', /Failed to get list of machines from|failed to update leader lock$/, { by }],
  ['rewind-failed', /Failed to rewind from health?y (primary|master)/],
  [
    'transfer-failed',
    /Error when fetching backup|Error creating replica using method|failed to bootstrap (from|\(without)/,
  ],
  [
    'join-failed',
    /waiting for (standby_)?leader to bootstrap/,
    {
      advice: t`{name} has no data, and the store knows the cluster but no leader. Start a member that has the data. Use patronictl remove only if no data is left: the cluster then starts empty.`,
    },
  ],
]

export const ADVICE: Advice = {
  'store-lost': t`Check that the store has a quorum and a fast disk, and that {name} can reach it. Patroni demotes a primary that cannot renew its lock; failsafe_mode prevents that. Do not promote PostgreSQL by hand.`,
  'no-candidate': t`The replicas lag by more than maximum_lag_on_failover. Bring back the former primary. A forced patronictl failover loses the writes that the replica lacks.`,
}
