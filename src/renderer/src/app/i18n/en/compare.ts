export default {
  compare: {
    title: 'Side by side', oneRun: 'One run', heading: 'The same load and the same faults', note: 'Each figure opens its run. The best that fits your needs is underlined.',
    size: '{n} (PBFT needs {more})', load: 'Load', loadOf: '{writers} writing, {readers} reading, {valueBytes} B', withFaults: 'Four faults, one after the other',
    copy: 'Copy as a table', stop: 'Stop', again: 'Run again', kind: 'Kind', strip: 'Writes over {seconds} s', unknown: 'unknown',
    ranWith: '{nodes} members, seed {seed}', open: 'Open the run of {name} with seed {seed}', waits: 'This run waits for its turn.', notRun: 'This run was not made.', broken: 'An invariant broke: open the run',
    columns: { writes: 'Writes', median: 'Latency', p99: 'Latency', without: 'Without writes', lost: 'Writes lost', stale: 'Stale reads', bytes: 'Busiest sends' },
    units: { writes: 'a second', median: 'median, ms', p99: 'p99, ms', without: 'seconds', lost: 'confirmed', stale: '% of all', bytes: 'bytes a write' },
    needsHeading: 'What must hold for you?',
    needs: { durable: 'A lost disk loses no confirmed write', fresh: 'Every read shows the latest write', locks: 'Locks and queues work', liars: 'A member that lies does no harm' },
    unmet: { durable: 'confirms with one copy', fresh: 'has no strong reads', locks: 'has no locks or queues', liars: 'believes every member' },
    findings: 'What these runs show',
    bands: { killed: 'The leader is killed.', cut: 'The leader is cut off.', stalled: 'The disk of another member stalls.', lost: 'n3 is cut off, and then lost.' },
    pause: '{seconds} s in {name}', paused: 'Writes paused for {list}.', wentOn: '{list} went on.', lostBy: 'Confirmed writes were lost in {list}.',
    method: 'A message takes about 5 ms, a flush 4 ms, and computing no time. Each read asks for the write that was confirmed last. Bytes are counted until the first fault. Where nobody leads, n1 is struck.',
  },
}
