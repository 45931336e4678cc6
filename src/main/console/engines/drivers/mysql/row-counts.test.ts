import { expect, test } from 'vitest'
import { RowCounts } from './row-counts'

test('reading the process list is no work on rows', () => {
  const counts = new RowCounts()
  const changed = (innodb_rows_inserted: number, created_tmp_disk_tables: number) =>
    counts.add({ threads_connected: 6, innodb_rows_inserted, created_tmp_disk_tables }).changed
  expect([changed(5, 0), changed(14, 1), changed(15, 1), changed(1_085, 2)]).toEqual([0, 0, 1, 1_001])
})
