import { prefixed, type EngineLogs } from '../../log-format'

export const LOGS: EngineLogs = {
  parsers: [prefixed(/^(?:\[(?<pid>\d+)\] )?(?:[\d/]{10} [\d:.]+ )?\[(?<level>[A-Z]{3})\] /)],
}
