import type { PastLines } from '../../cause-table'

export const PAST = {
  landmarks: [
    'starting postgresql',
    'database system was',
    'database system is ready',
    'is shut down',
    'backup recovery',
    'postmaster exit',
    'promote request',
    'new timeline id',
    'wal stream',
    'started streaming',
    'insufficient parameter',
  ],
  hasPrimary: true,
  clientMistakes:
    /^(syntax error at|[a-z ]+ \S+ (of relation \S+ )?(does not exist|already exists)|permission denied for|invalid input|value too long|division by zero|deadlock detected|could not serialize|current transaction is aborted|(null value in column|new row for|(insert or update|update or delete) on table) |no pg_hba\.conf entry for host|could not (receive data from|send data to) client|\w+ authentication failed for user)/,
  leads: /^database system is ready to accept connections/,
  follows:
    /^(database system is ready to accept read.only|started streaming WAL|could not receive data from WAL stream|replication terminated by primary|restartpoint )/,
  resumes: /^started streaming WAL/,
  backedUp: /^database system was interrupted; last known up at /,
  term: /^(?:selected new timeline ID:|(?:re)?started (?:streaming WAL|WAL streaming) .* on timeline) (\d+)/,
  closed:
    /^could not receive data from WAL stream: (server closed the connection|SSL (SYSCALL error: EOF|error: unexpected eof|connection has been closed))/,
} satisfies PastLines
