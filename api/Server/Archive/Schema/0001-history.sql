-- One row: whose archive this is, who may write it, and where its chain stands.
create table archive (
    only_row boolean primary key default true check (only_row),
    id uuid not null,
    cluster text not null,
    -- The Raft term of the last leader that wrote. A writer with a lower one was deposed and is refused.
    writer_term bigint not null default 0,
    writer text not null default '',
    -- The newest row: its number, its hash, and which event of the cluster it is or follows.
    last_row bigint not null default 0,
    last_hash bytea not null,
    last_index bigint not null default 0,
    last_ordinal bigint not null default 0,
    last_part integer not null default 0,
    last_month date not null default '-infinity',
    -- From this log index on no event is missing.
    whole_after bigint not null default 0,
    -- The last row that retention has dropped, where the check of the chain begins.
    anchor_row bigint not null default 0,
    anchor_hash bytea not null
);

-- What happened, in the cluster's own order. A month holds what was archived in it, so that whole partitions can go and the rest stays one piece of the chain.
create table history (
    month date not null,
    row_number bigint not null,
    -- Where it stands in the cluster's order; part counts what is told after the event of that place.
    log_index bigint not null,
    ordinal bigint not null,
    part integer not null,
    at timestamptz not null,
    kind text not null,
    nodes text[] not null,
    who text[] not null,
    operation bigint,
    evidence text,
    -- False for what events before it tell already.
    listed boolean not null,
    words text not null,
    -- A CloudEvents document.
    document text not null,
    -- SHA-256 over the hash of the row before and everything above but the month.
    hash bytea not null,
    primary key (row_number, month),
    unique (log_index, ordinal, part, month)
) partition by range (month);

create index history_at on history (at);
create index history_operation on history (operation) where operation is not null;
create index history_nodes on history using gin (nodes);
