export default {
  'manager.present': '集群由 {manager} 管理。',
  'manager.fails-over': '故障转移由 {manager} 负责。',
  'manager.opt-in': '故障转移由 {manager} 负责，前提是已在其中启用。',
  'manager.fixes-roles': '角色由 {manager} 固定，Quorate 未发现自动故障转移。',
  'waits.primary.manager': '没有主节点。角色由 {manager} 决定。',
  'impact.manager': '写入暂停，直到 {manager} 完成故障转移。',
  'impact.manager-opt-in': '只有 {manager} 启用了故障转移，写入才会恢复；Quorate 无法得知是否已启用。',
  'impact.fixed-roles': '角色由 {manager} 固定，写入将停止，直到主节点恢复。',
  'advice.manager.fails-over': '请检查主节点，以及 {manager} 的状态和日志。只通过它更改角色。',
  'advice.manager.command': '请检查主节点，以及 {manager} 的状态和日志。只通过它更改角色，例如：{command}',
  'advice.manager.fixes-roles': '请恢复主节点。角色由 {manager} 固定，客户端可能不会跟随手动做出的更改。',
  'advice.manager.unnamed': '请检查主节点，以及集群管理器的状态和日志。只通过它更改角色。',
}
