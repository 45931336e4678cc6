import { t } from '#core/base'

export const EVENT_LIST_GROUP_LABELS = {
  elections: t`Elections`,
  faults: t`Faults`,
  clients: t`Clients`,
  state: t`Snapshots and members`,
}

export const SIMULATOR_TOOL_LABELS = {
  crash: t`Crash`,
  pause: t`Pause`,
  isolate: t`Isolate`,
  'one-way': t`Mute (one way)`,
  ring: t`Ring`,
  bridge: t`Bridge`,
  loss: t`Drop 30 %`,
  delay: t`Five times slower`,
  'clock-jump': t`Clock jumps ahead`,
  'torn-write': t`Torn write`,
  'fsync-error': t`Flush fails`,
  'disk-full': t`Disk full`,
  'disk-stall': t`Disk stalls`,
  'transfer-leadership': t`Transfer leadership`,
  'power-loss': t`Power loss on all`,
}

export const LOG_KIND_LABELS = {
  command: t`command`,
  batch: t`batch`,
  'no-op': t`no-op`,
  'null-request': t`null request`,
  marker: t`marker`,
  repeat: t`duplicate`,
  members: t`members`,
  configuration: t`members`,
  stripped: t`without data`,
}

export const LOG_STATE_LABELS = {
  volatile: t`in memory`,
  persisted: t`on disk`,
  committed: t`committed`,
  applied: t`applied`,
}
