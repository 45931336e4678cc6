import { prefixed, type EngineLogs } from '../../log-format'

/** The text formats: capnslog and the Raft library's up to 3.4, and zap's console format. */
export const LOGS: EngineLogs = {
  parsers: [
    prefixed(/^[\d-]{10} [\d:.]+ (?<level>[A-Z]) \| (?:(?<logger>[\w/.-]+): )?/),
    prefixed(/^(?<logger>raft) ?[\d/]{10} [\d:.]+ (?:(?<level>[A-Z]+): )?/),
    prefixed(/^\[?(?<level>[A-Z]+)[\]:] (?:[\d/]{10} [\d:.]+ )?/),
    prefixed(/^[\d-]{10}T\S+\t(?<level>\w+)\t(?:(?<logger>[\w.-]+)\t)?(?:\S+:\d+\t)?/),
  ],
}
