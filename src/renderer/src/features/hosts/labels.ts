import { t } from '#core/base'

export const HOST_STEP_LABELS = {
  name: t`DNS`,
  connection: t`Connection`,
  greeting: t`SSH banner`,
  'key-exchange': t`Key exchange`,
  'host-key': t`Host key`,
  login: t.context('hosts')`Authentication`,
  channel: t`Agent`,
}

export const IMPACT_LEVEL_LABELS = { host: t`Host`, rack: t`Rack`, zone: t`Zone`, region: t`Region` }

export const IMPACT_OUTCOME_LABELS = {
  unaffected: t`Unaffected`,
  'keeps-quorum': t`Keeps its quorum`,
  'leader-change': t`Needs a leader change`,
  unknown: t`Unknown`,
  'needs-promotion': t`Needs a promotion`,
  'stops-writes': t`Stops writes`,
}

export const HOST_CHART_LABELS = {
  use: t`Utilization`,
  network: t`Network`,
  'host-cpu-share': t`CPU`,
  'host-memory-share': t`Memory`,
  'host-disk-share': t`Home directory`,
  'host-volume-share': t`Data and log volumes`,
  'host-inode-share': t`Inodes`,
  'host-io-ms': t`I/O latency`,
  'host-uptime-ms': t.context('hosts')`Uptime`,
  'host-received-per-second': t.context('hosts')`Received`,
  'host-sent-per-second': t.context('hosts')`Sent`,
  'host-load': t`Load average`,
  'host-clock-ms': t`Clock offset, ahead or behind`,
}

export const sshStateLabels = (span: string) => ({
  reached: t`Connected`,
  connecting: t`Connecting`,
  asking: t`Waiting for your input`,
  silent: t`No response for ${span}`,
  failed: t`Unreachable`,
  idle: t`Not connected`,
})

export const HOST_CONDITION_LABELS = {
  unreachable: t`Unreachable`,
  down: t.context('hosts')`Down`,
  degraded: t.context('hosts')`Degraded`,
  unknown: t`Unknown`,
  maintenance: t.context('hosts')`Maintenance`,
  healthy: t`Healthy`,
  'no-access': t`No host access`,
}

export const HOST_MEMBER_LABELS = { down: t.context('hosts')`down`, stopped: t`stopped`, unknown: t`not observed` }

export const LOCATION_LABELS = {
  name: t.context('resources')`Member`,
  host: t`Host`,
  rack: t`Rack`,
  zone: t.context('resources')`Zone`,
  region: t`Region`,
}

export const hostCountLabels = (n: number) => ({
  unreachable: t`${n} unreachable`,
  down: t`${n} down`,
  degraded: t`${n} degraded`,
  unknown: t`${n} unknown`,
  maintenance: t`${n} in maintenance`,
  healthy: t`${n} healthy`,
  'no-access': t`${n} without host access`,
})

export const HOST_COLUMN_LABELS = {
  host: t`Host`,
  zone: t`Zone`,
  state: t`Current state`,
  members: t`Members`,
  cpu: t`CPU`,
  memory: t`Memory`,
  disk: t`Data disk`,
  actions: t`Actions`,
}
