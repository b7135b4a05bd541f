# Health checks of Argo CD for the kinds of etcd-ts, as a patch of its ConfigMap:
#
#   kubectl -n argocd patch configmap argocd-cm --type=merge --patch-file manifests/argocd/health.yaml
#
# With Argo CD's chart, put the entries under configs.cm. They need none of Lua's libraries.
data:
  resource.customizations.health.etcd-ts.io_EtcdCluster: |
    local status = obj.status or {}
    local conditions = {}
    for _, condition in ipairs(status.conditions or {}) do
      conditions[condition.type] = condition
    end
    local function health(state, condition)
      return { status = state, message = condition.reason .. ": " .. (condition.message or "") }
    end

    local ready, available = conditions.Ready, conditions.Available
    local progressing, degraded = conditions.Progressing, conditions.Degraded
    if status.observedGeneration ~= obj.metadata.generation
      or not (ready and available and progressing and degraded) then
      return { status = "Progressing", message = "waiting for the operator" }
    end
    if available.reason == "QuorumLost" then
      return health("Degraded", available)
    end
    if progressing.reason == "Paused" then
      return health("Suspended", progressing)
    end

    -- Each member is away for a moment during a roll, which must not fail a sync.
    local passing = { MemberUnhealthy = true, MemberUnreachable = true, MembersMissing = true }
    if degraded.status == "True" and not passing[degraded.reason] then
      return health("Degraded", degraded)
    end
    if ready.status == "True" then
      return health("Healthy", ready)
    end
    if progressing.reason == "OutsideWindow" or progressing.reason == "TakeoverWaiting" then
      return health("Suspended", progressing)
    end
    local waiting = { WaitingForHealth = true, RollQueued = true, Converged = true }
    if progressing.status == "True" or waiting[progressing.reason]
      or available.reason == "Restarting" then
      return health("Progressing", progressing)
    end
    return health("Degraded", progressing)
  resource.customizations.health.etcd-ts.io_EtcdBackup: |
    local status = obj.status or {}
    local states = { Succeeded = "Healthy", Failed = "Degraded" }
    local complete = (status.conditions or {})[1] or {}
    return { status = states[status.phase or ""] or "Progressing", message = complete.message or "" }
