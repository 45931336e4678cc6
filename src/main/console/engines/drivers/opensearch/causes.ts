import type { CauseTable, CounterRule } from '../../cause-table'
import { metricAtLeast, secondsSpent } from '../../counters'
import { PAST } from './past'

const garbageCollection: CounterRule = (source) => {
  const [seconds, atMs] = [secondsSpent(source, 'gc_seconds'), Math.max(source.fromMs, source.beforeSilence?.atMs ?? 0)]
  return seconds === null ? [] : [{ kind: 'gc-pause', atMs, text: `jvm.gc.collectors: collection_time +${seconds}s` }]
}

export const CAUSES: CauseTable = {
  counters: [
    garbageCollection,
    metricAtLeast('disk-full', 'opensearch.flood-share', 1),
    metricAtLeast('overload', 'opensearch.rejections', 1),
  ],
  past: PAST,
  lines: [
    ['stopped', /stopping \.\.\./],
    ['stopped', /closed$/, { isDetail: true, isLast: true }],
    ['out-of-memory', /(Terminating due to )?java\.lang\.OutOfMemoryError/],
    ['crashed', /fatal error in thread /],
    ['bad-setting', /(node validation exception|ERROR: \[\d+\] bootstrap checks failed|unknown setting \[)/],
    ['disk-full', /flood stage disk watermark \[[^\]]*\] exceeded/],
    ['routine', /releasing read-only(-allow-delete)? block/, { clears: 'disk-full' }],
    ['disk-error', /health check of \[[^\]]*\] failed$/],
    ['slow-disk', /(health check of \[[^\]]*\] (failed, )?took|writing cluster state took)/],
    ['gc-pause', /\[gc\]\[\d+\] overhead, spent \[[\d.]+[sm]\]/],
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
