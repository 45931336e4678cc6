import type { CauseTable } from '../../cause-table'

export const CAUSES: CauseTable = {
  lines: [
    ['stopped', /stopping \.\.\./],
    ['out-of-memory', /(Terminating due to )?java\.lang\.OutOfMemoryError/],
    ['crashed', /fatal error in thread /],
    ['bad-setting', /(node validation exception|ERROR: \[\d+\] bootstrap checks failed|unknown setting \[)/],
    ['disk-full', /flood stage disk watermark \[[^\]]*\] exceeded/],
    ['routine', /releasing read-only(-allow-delete)? block/, { clears: 'disk-full' }],
    ['disk-error', /health check of \[[^\]]*\] failed$/],
    ['slow-disk', /(health check of \[[^\]]*\] (failed, )?took|writing cluster state took)/],
    ['switchover', /abdicating to /],
    [
      'peer-lost',
      /(Tasks batched .{0,200})?node-left.*reason:? \[?(followers check retry count exceeded|lagging)/,
      { isTimeout: true },
    ],
    [
      'peer-lost',
      /((Tasks batched .{0,200})?node-left.*reason|(cluster-manager|master) node \[.* restarting discovery)/,
    ],
    ['quorum-lost', /(cluster-manager|master) not discovered/],
    ['starting', /version\[[^\]]*\], pid\[/],
    ['ready', /started( \{|$)/],
  ],
}
