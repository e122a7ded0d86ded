# SPDX-License-Identifier: MIT
"""PostgreSQL as people run it: with pg_dump, behind PgBouncer, over TLS, without a superuser, and in a current version."""
import os
import re
import shutil
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

from kit.cluster import coordinator_on, run_store_tests
from kit.commands import refusal
from kit.postgresql import CurrentPostgresql, Postgresql
from lab import ROOT, Child, Coordinator, Lab, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Relay, Site, certificates


def watch_a_site(lab, coordinator):
    lab.trio(coordinator)
    monitor = lab.monitor(coordinator, "shop", "http", Site(lab).url)
    wait_for(lambda: coordinator.api.must("GET", f"/api/v1/monitors/{monitor}/results?limit=1")["items"], "a stored result", 60)


def start_dump(lab, server):
    """A pg_dump that has its locks, and cannot end before its output is read."""
    server.ask("CREATE TABLE IF NOT EXISTS public.ballast AS SELECT repeat('x', 1000000)")
    dump = subprocess.Popen([*server.inside, server.programs + "pg_dump", "-h", server.folder, "-U", "quorate", "postgres"],
                            env={**os.environ, "PGPASSWORD": server.password}, stdout=subprocess.PIPE)
    lab.closers.append(dump.kill)
    check(dump.stdout.read(1), "pg_dump writes")
    return dump


def end_dump(dump):
    equal(dump.poll(), None, "pg_dump ran all the time")
    dump.communicate(timeout=60)
    equal(dump.returncode, 0, "the exit status of pg_dump")


@needs("netns", "root", "servers", "slow", seconds=15)
def test_postgresql_dump(lab):
    """While pg_dump runs, a coordinator starts, begins a partition and stores results; old partitions go afterwards. An upgrade names the dump."""
    server = Postgresql(lab).start()
    coordinator = coordinator_on(lab, server).start(60)
    watch_a_site(lab, coordinator)
    coordinator.stop()
    # As after the full hour: the present partition takes no more results, and an earlier one is due to be dropped.
    server.ask("SET search_path = quorate; CREATE TABLE result_1 PARTITION OF result FOR VALUES IN (1); "
               "INSERT INTO packing(hour) VALUES(1); UPDATE packing SET done = true")
    hour = server.ask("SELECT max(hour) FROM quorate.packing")[0][0]
    has_old_partition = lambda: server.ask("SELECT to_regclass('quorate.result_1') IS NOT NULL") == [["t"]]

    dump = start_dump(lab, server)
    coordinator.start(60)
    wait_for(lambda: server.ask(f"SELECT 1 FROM quorate.result WHERE hour > {hour} LIMIT 1"), "results in a new partition", 60)
    check(has_old_partition(), "the old partition stays during the dump")
    end_dump(dump)
    check("store.degraded" not in coordinator.text(), coordinator.text())
    coordinator.stop()
    coordinator.start(60)  # it prunes at its start, and then each minute
    wait_for(lambda: not has_old_partition(), "the old partition to be dropped", 90)
    coordinator.stop()

    server.ask("DELETE FROM quorate.schema_step WHERE version >= 7")
    dump = start_dump(lab, server)
    check("not possible while pg_dump reads them" in refusal(coordinator), "why an upgrade of the tables fails")
    end_dump(dump)


def start_pgbouncer(lab: Lab, server: Postgresql, name: str, settings: str) -> str:
    """Returns its URL, without a database."""
    port, users = free_port(), write(lab.file("users.txt"), f'"quorate" "{server.password}"\n', 0o644)
    conf = write(lab.file(name + ".ini"), (
        f"[databases]\n* = host={server.folder}\n[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = {port}\nunix_socket_dir =\n"
        f"user = nobody\nauth_type = scram-sha-256\nauth_file = {users}\n{settings}\n"), 0o644)
    pool = Child(lab, name, [os.path.join(ROOT, "build/peers-pgbouncer/bin/pgbouncer"), conf])
    pool.ends = (*pool.ends, 1)
    pool.start()
    wait_for(lambda: "process up" in pool.text(), "PgBouncer", 60)
    return f"postgresql://quorate@127.0.0.1:{port}/"


@needs("netns", "root", "servers", "pgbouncer", "slow", seconds=130)
def test_postgresql_pgbouncer_keeps_lock(lab: Lab) -> None:
    """PgBouncer keeps the sessions of a frozen coordinator, as of one without power. A start replaces it, but not one that is idle or migrates."""
    server = Postgresql(lab).start()
    pool = start_pgbouncer(lab, server, "pool", "pool_mode = session")

    def on(database: str, name: str) -> Coordinator:
        return lab.coordinator(name=name, store=pool + database, store_password_file=server.password_file)

    for database in ("frozen", "idle", "migrating"):
        server.ask(f"CREATE DATABASE {database}")
    # These sessions are those of a start whose migration takes long: the one with the lock is idle.
    for part, sql in (("state writer", "SELECT pg_advisory_lock(1366442324, 0);"), ("start", "SELECT pg_sleep(600);")):
        session = subprocess.Popen([*server.inside, server.programs + "psql", "-Xq", "-h", server.folder, "-U", "quorate", "migrating"], text=True,
                                   env={**os.environ, "PGPASSWORD": server.password, "PGAPPNAME": "quorate-coordinator 0123abcd " + part},
                                   stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        lab.closers.append(session.kill)
        print(sql, file=session.stdin, flush=True)
    idle, frozen, successor = on("idle", "idle").start(60), on("frozen", "frozen").start(60), on("frozen", "successor")
    os.makedirs(successor.dir, exist_ok=True)
    for name in ("state.key", "admin.key"):
        shutil.copy(os.path.join(frozen.dir, name), successor.dir)
    frozen.freeze()
    check("another coordinator is using this database" in refusal(successor), "a brief freeze keeps the lock")
    wait_for(lambda: server.ask("SELECT max(state_change) < now() - interval '90 s' FROM pg_stat_activity WHERE datname = 'frozen' AND "
                                "application_name LIKE (SELECT left(application_name, 29) || '%' FROM pg_stat_activity JOIN pg_locks USING (pid) "
                                "WHERE datname = 'frozen' AND locktype = 'advisory')") == [["t"]] or time.sleep(1), "90 s of silence", 180, asserts=False)
    successor.start(60)
    check("store.lock_taken" in successor.text(), successor.text())
    frozen.ends = (*frozen.ends, 1)
    frozen.thaw()
    with ThreadPoolExecutor() as threads:
        for text in threads.map(refusal, [on("idle", "beside-idle"), on("migrating", "beside-migrating")]):
            check("another coordinator is using this database" in text, text)
    wait_for(lambda: not frozen.alive(), "the end of the frozen coordinator", 60)
    check("store.replaced" in frozen.text(), frozen.text()[-1000:])
    for c in (idle, successor):
        check(c.api.answers() and "store.degraded" not in c.text(), c.text())
    server.ask("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = 'migrating'")


@needs("netns", "root", "servers", "pgbouncer", "slow", seconds=5)
def test_postgresql_pgbouncer(lab):
    """Behind a PgBouncer that shares sessions, in whichever order, no coordinator starts or writes anything. With pool_mode = session it works."""
    server = Postgresql(lab).start()

    def behind(name, settings, **options):
        address = start_pgbouncer(lab, server, name, settings) + "postgres"
        if "round_robin" in settings:  # several idle server connections, which then take turns
            server.run("pgbench", "-n", "-c", "2", "-t", "1", "-f", write(lab.file("hold.sql"), "SELECT pg_sleep(0.3)", 0o644), address)
        return lab.coordinator(name="behind-" + name, store=address, store_password_file=server.password_file, **options)

    for coordinator in (behind("transaction", "pool_mode = transaction"),
                        behind("turns", "pool_mode = transaction\nserver_round_robin = 1"),
                        behind("statement", "pool_mode = statement")):
        check("set pool_mode = session" in refusal(coordinator), f"the reason of {coordinator.name}")
    equal(server.ask("SELECT nspname FROM pg_namespace WHERE nspname = 'quorate'"), [], "what they have made")
    watch_a_site(lab, behind("session", "pool_mode = session").start(60))


# The settings of PgBouncer that change what a session keeps, how it is named, or how long it lasts.
POOL_SETTINGS = {
    "usual": "",
    "no_reset": "server_reset_query =",
    "light_reset": "server_reset_query = DEALLOCATE ALL",
    "settings_reset": "server_reset_query = RESET ALL",
    "always_reset": "server_reset_query_always = 1",
    "host_in_name": "application_name_add_host = 1",
    "no_name": "ignore_startup_parameters = application_name",
    "short_lived": "server_lifetime = 1\nserver_idle_timeout = 1\nclient_idle_timeout = 2\nserver_fast_close = 1",
    "all_at_once": "server_reset_query =\napplication_name_add_host = 1\nserver_round_robin = 1\nmin_pool_size = 3",
}


def survive_pool(lab: Lab, server: Postgresql, name: str, pool: str) -> None:
    relay = Relay(lab, int(re.findall(r":(\d+)/", pool)[0]))
    c = lab.coordinator(name=name, store=f"postgresql://quorate@127.0.0.1:{relay.port}/{name}", store_password_file=server.password_file)
    locks = f"SELECT pid FROM pg_locks JOIN pg_database d ON d.oid = database WHERE locktype = 'advisory' AND datname = '{name}'"

    def writes(when: str) -> None:
        wait_for(lambda: not c.alive() or c.api.call("POST", "/api/v1/regions", {"name": when}).status in (201, 409), f"{name}: {when}", 60)
        check(c.alive(), f"{name}: {when}: {c.text()[-500:]}")

    def other_program() -> subprocess.Popen[str]:
        psql = subprocess.Popen([*server.inside, server.programs + "psql", "-XqAt", pool], env={**os.environ, "PGPASSWORD": server.password},
                                text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        lab.closers.append(psql.kill)
        print("SHOW default_transaction_read_only;", file=psql.stdin, flush=True)
        return psql

    c.start(60)
    writes("started")
    c.stop()
    wait_for(lambda: not server.ask(locks), f"{name}: no lock after a clean stop")
    equal({other_program().communicate()[0] for _ in range(3)}, {"off\n"}, f"{name}: the sessions of other programs")
    c.start(60)
    writes("restarted")
    unnoticed = relay.reset_clients()
    writes("cut-unnoticed")
    for connection in unnoticed:
        connection.close()
    c.freeze()  # so that the other programs get its sessions
    relay.heal()
    for psql in [other_program() for _ in range(10)]:
        psql.stdout.readline()
    c.thaw()
    writes("cut-noticed")
    check("store.lock_taken" not in c.text(), f"{name}: nothing waited for a silent session")
    if name != "short_lived":  # there, an idle coordinator loses its lock, and the second one replaces it
        second = lab.coordinator(name="second-" + name, store=pool, store_password_file=server.password_file)
        check("another coordinator is using this database" in refusal(second), f"{name}: a second coordinator")
        writes("beside-another")


@needs("netns", "root", "servers", "pgbouncer", "slow", seconds=45)
def test_postgresql_pgbouncer_settings(lab: Lab) -> None:
    """With each setting of PgBouncer for sessions, a coordinator restarts at once, survives a cut, and stays alone; or its start names the setting."""
    server = Postgresql(lab).start()
    server.ask("ALTER SYSTEM SET max_connections = 300")
    server.stop()
    server.start()
    for name in POOL_SETTINGS:
        server.ask(f"CREATE DATABASE {name}")
    pools = {name: start_pgbouncer(lab, server, "pool-" + name, "pool_mode = session\n" + settings) + name for name, settings in POOL_SETTINGS.items()}
    with ThreadPoolExecutor(len(POOL_SETTINGS)) as threads:
        list(threads.map(lambda name: survive_pool(lab, server, name, pools[name]), POOL_SETTINGS))
    strict = start_pgbouncer(lab, server, "strict", "pool_mode = session\ndisable_pqexec = 1") + "postgres"
    text = refusal(lab.coordinator(name="strict", store=strict, store_password_file=server.password_file))
    check("disable_pqexec" in text, text)


def as_a_managed_service(lab, kind):
    """The manual's SQL, run by an administrator who is no superuser, on a server that accepts TCP only with TLS."""
    server = kind(lab, listen="127.0.0.1")
    ca, cert, key = certificates(lab)
    for source, name in ((cert, "server.crt"), (key, "server.key")):
        shutil.chown(write(os.path.join(server.data, name), read(source), 0o600), "nobody")
    write(os.path.join(server.data, "postgresql.auto.conf"), "ssl = on\n")
    write(os.path.join(server.data, "pg_hba.conf"), "local all all scram-sha-256\nhostssl all all 127.0.0.1/32 scram-sha-256\n")
    server.start()
    server.ask(f"CREATE ROLE administrator LOGIN CREATEDB CREATEROLE PASSWORD '{server.password}'")
    manual = re.search(r"```sql\n(.*?)```", read(os.path.join(ROOT, "docs/postgresql.md")), re.S).group(1)
    script = write(lab.file("set-up.sql"), manual.replace("quorate", "monitoring").replace("…", server.password), 0o644)
    server.run("psql", "-X", "-v", "ON_ERROR_STOP=1", "-h", server.folder, "-U", "administrator", "-d", "postgres", "-f", script)

    address = f"postgresql://monitoring@localhost/monitoring?hostaddr=127.0.0.1&sslmode=verify-full&sslrootcert={ca}"
    coordinator = lab.coordinator(store=address.replace("localhost", "other.example"), store_password_file=server.password_file)
    check("does not match host name" in refusal(coordinator), "a certificate for another name")
    coordinator.configure(store=address)
    watch_a_site(lab, coordinator.start(60))
    equal(server.ask("SELECT DISTINCT ssl FROM pg_stat_ssl JOIN pg_stat_activity USING (pid) WHERE usename = 'monitoring'"), [["t"]], "TLS")
    coordinator.stop()
    return server


@needs("netns", "root", "servers", seconds=5)
def test_postgresql_tls(lab):
    """The manual's set-up works without a superuser and over verified TLS."""
    as_a_managed_service(lab, Postgresql)


@needs("netns", "root", "servers", "current_postgresql", "store_tests", "long", seconds=30)
def test_postgresql_current(lab):
    """The manual's set-up and the tests of the store, on a current version of PostgreSQL."""
    server = as_a_managed_service(lab, CurrentPostgresql)
    check(int(server.ask("SHOW server_version_num")[0][0]) >= 180000, "the version")
    run_store_tests(lab, server)
