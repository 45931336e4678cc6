import type { CauseTable } from '../../cause-table'
import { ADVICE, EXPLAINED, thrown } from './explanations'
import { PAST } from './past'

/** "Shrinking ISR" proves nothing: an isolated leader logs it too. */
export const CAUSES: CauseTable = {
  processes: /^(java|kafka\.Kafka)$/,
  past: PAST,
  advice: ADVICE,
  lines: [
    ...EXPLAINED,
    ['stopped', /Terminating process due to signal SIG(TERM|INT)/],
    ['no-memory', thrown('OutOfMemoryError')],
    ['no-memory', /(Terminating due to java\.lang\.OutOfMemoryError|# There is insufficient memory for the Java)/],
    ['crashed', /# A fatal error has been detected by the Java Runtime/],
    ['bad-setting', thrown('(ConfigException|IllegalArgumentException: requirement failed)')],
    ['exited', /(Shutdown broker because|Exiting Kafka(\.$| due to fatal exception)|Encountered fatal fault)/],
    ['connection-limit', /Rejected connection from \S+ address already has the configured maximum/],
    ['peer-lost', /Unable to send a heartbeat because the RPC got timed out/, { isTimeout: true }],
    ['peer-lost', /Disconnecting from node \d+ due to (request|socket connection setup) timeout/, { isTimeout: true }],
    ['peer-lost', /Fencing broker \d+/],
    ['quorum-lost', /Did not receive fetch request from the majority of the voters/],
    ['demoted', /Renouncing the leadership/],
    ['promoted', /Becoming the active controller/],
    ['recovery', /(Recovering \d+ logs from|Attempting recovery for all logs in) .* since no clean shutdown file/],
    ['routine', /Skipping recovery .* since clean shutdown file was found/, { followsCleanStop: true }],
    ['starting', /Registered `?kafka:type=kafka\.Log4jController/],
    ['starting', /Registered signal handlers/],
    ['ready', /Kafka Server started/],
    ['ready', /(\[KafkaServer id=\d+\] )?started$/, { field: /^logger=kafka\.server\.KafkaServer$/ }],
  ],
}
