import type en from '../en/standbys'
import type { Translated } from '../../../ui'

export default {
  heading: '各成员的进度', note: '落后于 {name} 的最新写入多少', noPrimary: '没有成员是主节点，因此无人测量。',
  member: '成员', scale: '距离（对数刻度）', time: '时间', trend: '趋势', newest: '最新写入 {position}', reached: '已到达 {position}',
  roles: { leading: '主节点', following: '备库' }, newPrimary: '新的主节点',
  stages: { sent: '已发送', written: '已写入', flushed: '已刷盘', applied: '已重放' },
  unasked: '备库，无法询问', subscriber: '订阅者', level: '没有待重放的内容',
  sync: { sync: '每次提交都等待它', quorum: '可确认提交的备库之一', potential: '需要时接替确认', async: '提交不等待它' },
  notes: { 'fed-by': '相对于向它供数的 {name}', silent: '没有应答', 'left-behind': '停留在{fence}', detached: '未从主节点收到任何数据', rival: '也在接受写入' },
  waits: '每次提交等待其中 {count} 个：{names}', waitsInVain: '提交在等待，但没有备库能确认', noWait: '提交不等待任何备库',
  course: { steady: '平稳', falling: '每秒多落后 {rate}', gaining: '{eta}后追平' },
  lag: '落后量随时间的变化', kept: '为复制槽保留的日志', keptOn: '{name} 上的 {slot}',
  slots: {
    heading: '复制槽', note: '各自阻止删除多少日志', slot: '复制槽', on: '所在成员', kind: '类型', inUse: '使用中', keeps: '保留', yes: '是', no: '否',
    physical: '物理', logical: '逻辑，数据库 {database}', lost: '其日志已丢失', 'at-risk': '即将丢失其日志',
  },
} satisfies Translated<typeof en>
