import type { CauseTable } from '../../cause-table'
import { reported } from '../../counters'
import { ADVICE, EXPLAINED } from './explanations'
import { PAST } from './past'

export const CAUSES: CauseTable = {
  processes: /^(postgres|postmaster)$/,
  translated: 'postgres',
  // LOG ranks above ERROR.
  shutdownLevel: 'error',
  settingChange: /^parameter "([A-Za-z_]{1,63})" (?:changed to|removed from configuration file)/,
  lockRule: 'postgres.cnpg-lock-waits',
  counters: [
    reported('setting-too-low', 'postgres.setting-too-low'),
    reported('disk-full', 'postgres.disk-full'),
    reported('connection-limit', 'postgres.connections-exhausted'),
  ],
  settings: { 'login-refused': 'primary_conninfo' },
  past: PAST,
  advice: ADVICE,
  lines: [
    ...EXPLAINED,
    ['stopped', /received smart shutdown request$/, { awaitsClients: true }],
    ['stopped', /received (fast|immediate) shutdown request$/],
    // Its translations.
    ['stopped', /(\w+ Herunterfahren verlangt|a reçu une demande d'arrêt|se recibió petición de apagado)/],
    ['stopped', /(richiesta di arresto \w+ ricevuta|получен запрос на \S+ выключение|\w+ 중지 요청을 받았습니다)/],
    ['stopped', /(\S{2,4}シャットダウン要求を受け取りました|接\S{4} \(\w+\) 停止请求)/],
    ['stopped', /shutting down$/, { isDetail: true }],
    ['stopped', /database system is shut down$/, { isDetail: true, isLast: true }],
    ['stopping', /the database system is shutting down/],
    // The instance manager of CloudNativePG.
    ['disk-full', /Not enough WAL disk space|Detected low-disk space condition/],
    ['killed', /[\w "-]+ \(PID \d+\) was terminated by signal 9\b/, { isOfChild: true }],
    ['killed', /(terminating connection due to unexpected postmaster exit|postmaster exited during)/],
    ['crashed', /[\w "-]+ \(PID \d+\) was terminated by signal (4|6|7|8|11)\b/, { isOfChild: true }],
    ['exited', /(aborting startup due to|shutting down (due to|because)|performing immediate shutdown because)/],
    ['bad-setting', /(configuration file "[^"]*" contains errors|could not load \S*pg_hba\.conf)$/],
    ['bad-setting', /(WAL (archival|streaming) .*wal_level|superuser_reserved_connections .*must be less)/],
    [
      'bad-setting',
      /(unrecognized configuration parameter|invalid value for parameter|syntax error in file|\S+( \w+)? is outside the valid range|parameter "\S+" requires|invalid (connection type|authentication method))/,
      { isDetail: true },
    ],
    ['no-permission', /(data directory|private key file) "[^"]*" has (invalid permissions|wrong ownership|group or)/],
    [
      'corrupt',
      /(could not locate a valid checkpoint record|incorrect checksum in control file|invalid page in block)/,
    ],
    ['no-memory', /(out of memory$|could not (fork|map anonymous)[^:]*: Cannot allocate memory)/],
    ['connection-limit', /(sorry, too many clients already|remaining connection slots are reserved)/],
    [
      'log-removed',
      /could not receive data from WAL stream: ERROR: +requested WAL segment \w+ has already been removed/,
    ],
    ['diverged', /(new timeline \d+ forked off current|requested timeline \d+ (is not a child|does not contain))/],
    ['setting-too-low', /(hot standby is not possible|recovery aborted) because of insufficient parameter settings/],
    [
      'login-refused',
      /(streaming replication receiver "[^"]*" )?could not connect to the primary server: .*(authentication failed|no pg_hba\.conf entry|no password supplied)/,
    ],
    ['peer-lost', /terminating (walreceiver|walsender process) due to (replication )?timeout/, { isTimeout: true }],
    ['peer-lost', /(could not (receive data from|send data to) WAL stream|replication terminated by primary server)/],
    [
      'peer-lost',
      /(streaming replication receiver "[^"]*" )?could not connect to the primary.*(refused|timed out|timeout|route to host|unreachable|translate host)/,
      { isOfSource: true },
    ],
    ['peer-lost', /(streaming replication receiver "[^"]*" )?could not (connect to the primary|send end-of-streaming)/],
    ['promoted', /(received promote request|selected new timeline ID)/],
    ['recovery', /database system was (interrupted|not properly shut down)/],
    ['redirected', /(redirecting log output to logging collector|ending log output to stderr)/],
    ['starting', /starting PostgreSQL /],
    // The first start from a base backup also says that the system was interrupted.
    ['routine', /starting backup recovery/, { clears: 'recovery' }],
    ['routine', /database system was shut down (in recovery )?at /, { followsCleanStop: true }],
    ['ready', /database system is ready to accept/],
    ['routine', /started streaming WAL/, { clears: 'log-removed' }],
    // These show that the log is in English, and that a FATAL has ended only a session.
    ['routine', /(the database system is|terminating \w+( process)? (due to administrator|because of crash))/],
    ['routine', /(connection (received|auth|to client lost)|disconnection:|duration:|statement:|checkpoint starting)/],
    ['routine', /(duplicate key value|cannot execute \w+|password authentication failed|canceling statement)/],
  ],
}
