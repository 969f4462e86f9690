namespace Cluster.Locks;

/// <summary>A resource's place in a tree of resources.</summary>
internal sealed class TableTree
{
    public TableResource? Parent;
    public TableResource? FirstChild;

    // The neighbours among the parent's sub-resources.
    public TableResource? Previous;
    public TableResource? Next;

    /// <summary>What the index finds a sub-resource by: its own name and all above it.</summary>
    public ulong Key;

    /// <summary>How many levels are above it.</summary>
    public byte Depth;

    public void PutBelow(TableResource parent, TableResource self)
    {
        parent.Tree ??= new TableTree();
        Parent = parent;
        Depth = (byte)(parent.Tree.Depth + 1);
        Key = ResourceIndex.KeyOf(parent, self.Name);
        Previous = null;
        Next = parent.Tree.FirstChild;
        if (Next is not null)
        {
            Next.Tree!.Previous = self;
        }

        parent.Tree.FirstChild = self;
    }

    public void TakeOut(TableResource self)
    {
        Invariant.Check(FirstChild is null && Parent!.Tree!.FirstChild is not null, "a resource goes after what is below it");
        if (Previous is null)
        {
            Parent.Tree.FirstChild = Next;
        }
        else
        {
            Previous.Tree!.Next = Next;
        }

        if (Next is not null)
        {
            Next.Tree!.Previous = Previous;
        }

        Parent = null;
    }
}
