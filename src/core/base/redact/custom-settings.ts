/** Settings that an application defines, and the engine only keeps. Their names say nothing about their values. */
import { anyOf, oneOf } from './rules'

/** Patroni's tags, and the keys of its dynamic configuration. */
const OWN_TAG = oneOf(
  String.raw`no(?:failover|loadbalance|sync|stream) (?:clone|replicate)from (?:failover|sync)_priority`,
)
const OWN_SERVER_KEY = oneOf(String.raw`
  use_\w+ pg_hba pg_ident pg_ctl_timeout remove_data_directory_on_\w+ (?:parameters|recovery_conf|callbacks|basebackup)\.[\w-]+
  basebackup pg_rewind create_replica_methods? pre_promote before_stop`)
const OWN_KEY = oneOf(String.raw`
  ttl loop_wait retry_timeout pause check_timeline failsafe_mode max_timelines_history member_slots_ttl ignore_slots
  maximum_lag_on_(?:failover|syncnode) (?:primary|master)_(?:start|stop)_timeout primary_race_backoff
  synchronous_(?:mode|mode_strict|node_count) slots\.\w+\.(?:type|database|plugin|cluster_type)
  standby_cluster\.(?:host|port|primary_slot_name|create_replica_methods|\w+_command|recovery_min_apply_delay)
  postgresql\.${OWN_SERVER_KEY}`)

const CUSTOM = new RegExp(
  `^${anyOf(
    new RegExp(String.raw`tags\.(?!${OWN_TAG}$)|patroni\.(?!${OWN_KEY}$)`),
    // MongoDB's, and OpenSearch's.
    /member\.tags\./,
    /(?:cluster\.metadata|node\.attr|archived)\./,
  )}`,
)

/** By the name that readiness gives it. */
export const isCustomSetting = (name: string): boolean => CUSTOM.test(name)

/** PostgreSQL takes any name with a dot, and its own settings have none. */
export const isPlaceholder = (name: string): boolean => name.includes('.')

const SHOWN_PLACEHOLDER = /(?<=^|, )[^\s=,]+\.[^\s=,]+=(?!\?(?:, |$))[^]*/
const NAME = /(?<=^|, )[^\s=,]+=/g

/** For `a=1, b.c=2, d=3`. A value may contain the separator, so none stays from the first placeholder on. */
export const redactPlaceholders = (assignments: string): string =>
  assignments.replace(SHOWN_PLACEHOLDER, (rest) => `${rest.match(NAME)?.join('?, ')}?`)
