import { prefixed, type EngineLogs } from '../../log-format'

export const LOGS: EngineLogs = {
  companion: { name: 'sentinel', lines: /\b\d+:X \d/ },
  parsers: [
    prefixed(
      /^(?<pid>\d+):(?:[XCS]|(?<primary>M)) (?:\d\d? \w{3} (?:\d{4} )?)?[\d:.T+-]+ (?<level>[.*#-]) ?\n?/,
      (mark) => (mark === '#' ? 'warning' : mark === '*' ? 'info' : 'debug'),
    ),
    prefixed(/^(?<pid>\d+):signal-handler \(\d+\) /, () => 'warning'),
  ],
  quoting: 'backslash',
}
