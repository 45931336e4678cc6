import type { FactSource } from '#contract/member-facts'
import { t, type Translations } from '#core/base'

export const CLUSTER_SETTING_SECRET_LABELS = {
  none: t`no password`,
  kept: t`password stored`,
  memory: t`password held until Quorate exits`,
  locked: t`password locked`,
  missing: t`password missing`,
}

export const SHELL_MENU_LABELS = { stop: t`Stop the cluster`, start: t`Start the cluster` }

export const CLUSTER_SETTING_SECTION_LABELS = { general: t`General`, connection: t`Monitoring`, cluster: t`Cluster` }

export const CLUSTER_SETTING_LABELS = {
  rename: t`Name`,
  group: t.context('cluster-settings')`Group`,
  mark: t`Protection`,
  credentials: t`Connection`,
  address: t`Members`,
  depends: t`Dependency`,
  canary: t.context('cluster-settings')`Canary`,
  prometheus: t`Older history`,
  capture: t`Evidence`,
  start: t`Processes`,
  stop: t`Processes`,
  detach: t`Removal`,
  delete: t`Removal`,
}

export const CLUSTER_SETTING_HINTS = {
  group: t`Clusters in the same group are listed together.`,
  mark: t`Dangerous operations on a protected cluster require typing its name.`,
  credentials: t`Addresses, login and certificates.`,
  address: t`Add a member that the other members do not report.`,
  depends: t`The cluster that holds this cluster’s leader lock.`,
  canary: t`A periodic test write confirms that writes succeed.`,
  prometheus: t`Fills gaps in the charts with data from Prometheus.`,
  capture: t`Logs, sessions and host state are saved with incidents, unless you turn this off.`,
  start: t`The cluster is stopped.`,
  stop: t`Stopping the processes does not delete their data.`,
  detach: t`Stops monitoring. The cluster itself is not changed.`,
  delete: t`Deletes the cluster’s data and history.`,
}

export const removalTitles = (name: string) => ({
  delete: t`Delete ${name}`,
  detach: t`Detach ${name}`,
  stop: t`Stop ${name}`,
})

export const REMOVAL_TEXTS = {
  delete: t`Stops all the cluster’s processes and deletes their data directories and its history. This cannot be undone.`,
  detach: t`Quorate will stop polling the cluster’s members and delete the stored credentials. The cluster itself is not changed, but any routes to it will stop following failovers. Unless you delete them, its history, incidents, alert rules and functions are retained in case you attach it again.`,
  stop: t`Stops all the cluster’s processes. Their data is retained, and the cluster can be started again.`,
}

export const REMOVAL_CONFIRMATIONS = {
  delete: t`Delete cluster and data`,
  detach: t`Detach`,
  stop: t`Stop the cluster`,
}

export const OPERATION_MANAGER_LABELS = {
  auto: t`Detect automatically`,
  none: t.context('operations')`Nothing`,
  named: t`A program that I specify`,
}

export const managerSourceLabels = (name: string) => ({
  detected: t`Detected: ${name}`,
  declared: t`Declared: ${name}`,
})

export const FACT_FROM_LABELS = {
  user: t`These settings`,
  server: t`The server`,
  startup: t`Its start command`,
  container: t`Its container`,
} satisfies Record<FactSource, Translations>

export const PROMETHEUS_SECRET_LABELS = {
  kept: t`Saved encrypted.`,
  memory: t.context('prometheus')`Held in memory until Quorate exits.`,
  held: t`Leave empty to keep the current value.`,
  missing: t`Not saved. Enter the secret again.`,
}

export const SERVICE_HINTS = {
  host: t`The host name as you would pass it to ssh.`,
  stop: t`The command must return once the member has stopped, and must not prompt for input.`,
  start: t`The command must return and leave the member running.`,
}

export const SETUP_OFFER_LABELS = {
  canary: t`Quorate can create the canary’s login and grants.`,
  store: t`Quorate can find the store in the members’ configuration, and attach it.`,
}
