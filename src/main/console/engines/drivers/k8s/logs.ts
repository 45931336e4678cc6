import { prefixed, type EngineLogs } from '../../log-format'

export const LOGS: EngineLogs = { parsers: [prefixed(/^(?<level>[IWEF])\d{4} [\d:.]+ +(?<pid>\d+) \S+\] /)] }
