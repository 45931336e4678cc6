import { systemErrorFields, systemErrors, type CauseTable } from '../../cause-table'

/** Up to 3.4, a line is plain text. Later ones have fields. */
export const CAUSES: CauseTable = {
  processes: /^etcd$/,
  lines: [
    ['stopped', /received (signal; |\w+ signal, )shutting down/],
    ...systemErrorFields(/(failed to|cannot|discovery failed|creating \w+ listener failed)/, /error/),
    ...systemErrors(/(panic: )?(failed to|cannot|raft save|listen tcp|open|write) [^"]*: /),
    [
      'bad-setting',
      /(flag provided but not defined|invalid (boolean )?value .* for (flag )?-|failed to verify flags|error verifying flags)/,
    ],
    [
      'corrupt',
      /(panic: )?(tocommit\(\d+\) is out of range|failed to (read WAL|recover v3 backend)|walpb: crc mismatch)/,
    ],
    ['no-memory', /fatal error: (runtime: )?out of memory/],
    ['crashed', /(panic: |fatal error: |SIG(SEGV|ABRT|BUS|QUIT): )/],
    // All that a shutdown leaves at the level `warn`.
    [
      'exited',
      /(stopped TCP streaming connection|stopping (\w+ )?grpc server|the member has been permanently removed)/,
    ],
    ['quota', /alarm raised/, { field: /^alarm=NOSPACE/ }],
    ['quota', /alarm NOSPACE raised/],
    ['slow-disk', /(slow fdatasync|sync duration of)/],
    [
      'peer-lost',
      /(peer became inactive|lost TCP streaming connection|prober detected unhealthy)/,
      { field: /^error=.*(i\/o timeout|no route to host)/, isTimeout: true },
    ],
    ['peer-lost', /(failed to (read|dial) \w+ on stream|health check for peer) .*i\/o timeout/, { isTimeout: true }],
    ['peer-lost', /peer (\w+ )?became inactive/],
    ['quorum-lost', /\w+ stepped down to follower since quorum is not active/],
    ['promoted', /\w+ became leader at term/],
    ['starting', /(starting an etcd server|etcd Version: )/],
    ['ready', /ready to serve client requests/],
    ['routine', /setting up serving from embedded etcd failed/],
  ],
}
